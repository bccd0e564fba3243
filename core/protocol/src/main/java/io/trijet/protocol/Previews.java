// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.edit.Preview;
import io.trijet.protocol.setting.TopicSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/// Derives the warnings and the expected state of a preview from its differences. Pure.
public final class Previews {
    private Previews() {}

    public static Preview of(List<String> brokerNames, List<Difference> differences) {
        var warnings = new ArrayList<Preview.Warning>();
        for (var difference : differences)
            if (difference instanceof Difference.OfTopic topic)
                for (var risk : risks(topic)) warnings.add(new Preview.Warning(topic.name(), risk));
        return new Preview(brokerNames, differences, List.copyOf(warnings), ExpectedState.of(differences));
    }

    private static Set<Preview.Risk> risks(Difference.OfTopic topic) {
        var risks = EnumSet.noneOf(Preview.Risk.class);
        topic.before().forEach((broker, before) -> {
            var after = topic.after().get(broker);
            if (after == null) {
                risks.add(Preview.Risk.DELETES_MESSAGES);
                return;
            }
            if (mayReduceRetention(before, after)) risks.add(Preview.Risk.SHORTENS_RETENTION);
            if (after.readQueues() < before.readQueues()) risks.add(Preview.Risk.HIDES_QUEUES);
        });
        boolean hasOrder =
                TopicConfig.isAnyFifo(topic.before().values()) && !topic.after().isEmpty();
        if (hasOrder && !writable(topic.before()).equals(writable(topic.after()))) risks.add(Preview.Risk.MOVES_KEYS);
        return risks;
    }

    /// Returns whether the change may reduce retention. This includes any switch between a per-topic retention time
    /// and that of the commit log, because either may be shorter.
    private static boolean mayReduceRetention(TopicConfig before, TopicConfig after) {
        var was = TopicSettings.RETENTION.valueIn(before);
        var is = TopicSettings.RETENTION.valueIn(after);
        return maxBytes(after) < maxBytes(before)
                || is.isPresent() != was.isPresent()
                || is.orElse(Duration.ZERO).compareTo(was.orElse(Duration.ZERO)) < 0;
    }

    private static long maxBytes(TopicConfig topic) {
        return TopicSettings.RETENTION_SIZE.valueIn(topic).orElse(Long.MAX_VALUE);
    }

    private static QueueSet writable(SortedMap<String, TopicConfig> byBroker) {
        return QueueSet.of(byBroker.entrySet().stream()
                .map(each -> QueueCounts.of(each.getKey(), each.getValue()))
                .toList());
    }
}
