// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.TopicAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// A topic on each broker name that has it, before and after a command. `after` is empty if the topic is deleted.
public record TopicChange(String topic, SortedMap<String, TopicConfig> before, SortedMap<String, TopicConfig> after) {
    /// What an operator must know before these changes are made: which messages go, and which lose their order.
    public static List<String> warnings(List<TopicChange> changes, ClusterAdmin cluster) throws Failure {
        var ofExisting =
                changes.stream().filter(change -> !change.before.isEmpty()).toList();
        if (ofExisting.isEmpty()) return List.of();
        var admin = TopicAdmin.of(cluster);
        var losses = new LossWarnings(admin, System.currentTimeMillis());
        var warnings = new ArrayList<String>();
        for (var change : ofExisting) warnings.addAll(losses.of(change));
        warnings.addAll(new OrderWarnings(admin).of(ofExisting));
        return warnings;
    }
}
