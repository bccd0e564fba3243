// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.shard.state.ConfigTable;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// Merges edits into the configs of topics, or of consumer groups, so that several edits of one name yield one config.
final class ConfigMerge<C extends NamedConfig<C>> {
    /// The maximum number of attributes in one edit. Needed because they are copied for each shard before they are
    /// validated.
    static final int MAX_ATTRIBUTES = 128;

    /// The rules that differ between topics and consumer groups.
    interface Rules<C> {
        EditRejection notFound(String name);

        /// Returns why a new or changed config is invalid. The attributes that it already had are not checked
        /// again.
        Optional<EditRejection> validate(C config, SortedMap<String, String> attributesBefore, Edit.Mode mode);
    }

    /// The configs of one topic or group on each shard, before the first edit and after the last.
    record Merged<C>(String name, SortedMap<String, C> before, SortedMap<String, C> after) {
        boolean isChange() {
            return !before.equals(after);
        }
    }

    private final EditContext context;
    private final List<String> brokers;
    private final ConfigTable<C> table;
    private final Rules<C> rules;
    private final Map<String, Merged<C>> byName = new LinkedHashMap<>();

    ConfigMerge(EditContext context, ConfigTable<C> table, Rules<C> rules) {
        this.context = context;
        this.table = table;
        this.rules = rules;
        brokers = context.brokers();
    }

    Optional<EditRejection> add(Edit.Put<C> edit) {
        var earlier = byName.get(edit.name());
        var before = earlier == null ? table.onEach(brokers, edit.name()) : earlier.after();
        if (before.isEmpty() && edit.mode() == Edit.Mode.ALTER) return Optional.of(rules.notFound(edit.name()));
        var malformed = formFault(edit);
        if (malformed.isPresent()) return malformed;
        var after = edit.applyTo(before, brokers);
        byName.put(edit.name(), new Merged<>(edit.name(), earlier == null ? before : earlier.before(), after));
        return context.isValidated() ? fault(before, after, edit.mode()) : Optional.empty();
    }

    private Optional<EditRejection> formFault(Edit.Put<C> edit) {
        var change = edit.patch().attributes();
        int count = edit.initial().attributes().size()
                + change.set().size()
                + change.removed().size();
        if (count > MAX_ATTRIBUTES)
            return Optional.of(
                    Rejections.invalid("an edit names " + count + " attributes; the maximum is " + MAX_ATTRIBUTES));
        return edit.patch().validate(edit.initial()).map(Rejections::invalid);
    }

    private Optional<EditRejection> fault(SortedMap<String, C> before, SortedMap<String, C> after, Edit.Mode mode) {
        SortedMap<String, String> inherited = before.isEmpty()
                ? Collections.emptySortedMap()
                : before.firstEntry().getValue().attributes();
        return Rejections.first(after.entrySet(), each -> {
            var known = before.get(each.getKey());
            if (each.getValue().equals(known)) return Optional.empty();
            return rules.validate(each.getValue(), known == null ? inherited : known.attributes(), mode);
        });
    }

    Collection<Merged<C>> merged() {
        return byName.values();
    }

    long createdCount() {
        return merged().stream().filter(each -> each.before().isEmpty()).count();
    }
}
