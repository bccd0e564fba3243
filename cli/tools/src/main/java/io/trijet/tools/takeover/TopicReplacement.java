// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.Previews;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.Preview;
import io.trijet.tools.apply.TopicWarnings;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.ConflictFailure;
import io.trijet.tools.wire.TopicAdmin;
import java.util.ArrayList;
import java.util.List;

/// Overwrites the settings of existing topics, after warning of the messages that this deletes, hides or reorders.
public record TopicReplacement(ClusterAdmin cluster, Prompt prompt) {
    private static final int MAX_ATTEMPTS = 5;

    /// Shows warnings to the operator.
    public interface Prompt {
        /// Throws if the operator declines.
        void confirm(List<String> warnings) throws Failure;
    }

    /// Applies the edits. If a topic changes after the warnings were computed, starts over with new ones.
    void apply(List<Edit.PutTopic> edits) throws Failure, InterruptedException {
        if (edits.isEmpty()) return;
        for (int attempt = 1; ; attempt++) {
            var preview = preview(edits);
            confirm(TopicWarnings.of(preview, cluster));
            try {
                cluster.editor().applyWithRetries(edits, preview.expected());
                return;
            } catch (ConflictFailure e) {
                if (attempt == MAX_ATTEMPTS)
                    throw e.withHint("the changes made so far remain: run the same command to finish");
            }
        }
    }

    private Preview preview(List<Edit.PutTopic> edits) throws Failure {
        var byBroker = cluster.topicsByBroker();
        var brokers = List.copyOf(byBroker.keySet());
        var differences = new ArrayList<Difference>();
        for (var edit : edits) {
            var before = TopicAdmin.onEach(edit.name(), byBroker);
            differences.add(new Difference.OfTopic(edit.name(), before, edit.applyTo(before, brokers)));
        }
        return Previews.of(brokers, differences);
    }

    private void confirm(List<String> warnings) throws Failure {
        try {
            prompt.confirm(warnings);
        } catch (Failure e) {
            throw new Failure(e.code(), "the topics that differ were not replaced; the rest is copied", e.hint(), e);
        }
    }
}
