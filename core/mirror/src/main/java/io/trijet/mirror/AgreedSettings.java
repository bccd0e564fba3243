// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// For each setting of a consumer group, the value that both sites last had in common. It shows which site has changed
/// a setting that differs. Of two records, that with the higher `version` is the later. Pure.
///
/// Text form: JSON, with only the settings that differ from the defaults.
record AgreedSettings(long version, GroupConfig settings) {
    /// Parses the text form. Returns the default settings if the text is empty or malformed.
    static AgreedSettings parse(String group, String text) {
        var defaults = GroupConfig.named(group);
        try {
            var object = JsonObject.asObject("agreed settings", Json.read(text));
            return new AgreedSettings(
                    object.number("version", 0),
                    object.object("settings").map(defaults::with).orElse(defaults));
        } catch (MalformedJsonException _) {
            return new AgreedSettings(0, defaults);
        }
    }

    String text() {
        return Json.write(JsonObject.builder()
                .put("version", version)
                .put("settings", new JsonObject(differing(settings, settings.defaults())))
                .build());
    }

    /// Returns the source's settings, except those that were changed at the destination.
    GroupConfig merged(GroupConfig source, GroupConfig destination) {
        var own = differing(destination, settings);
        return source.with(new JsonObject(own));
    }

    /// Returns a copy updated with each setting that now has the same value at the source and on every shard of the
    /// destination.
    AgreedSettings updated(GroupConfig source, Collection<GroupConfig> destination) {
        var common = new ArrayList<>(source.toJson().members());
        for (var config : destination) common.retainAll(config.toJson().members());
        var next = settings.with(new JsonObject(common));
        return next.equals(settings) ? this : new AgreedSettings(version + 1, next);
    }

    /// Returns the settings of `config` that have a different value in `other`.
    static List<JsonObject.Member> differing(GroupConfig config, GroupConfig other) {
        var members = new ArrayList<>(config.toJson().members());
        members.removeAll(other.toJson().members());
        return members;
    }
}
