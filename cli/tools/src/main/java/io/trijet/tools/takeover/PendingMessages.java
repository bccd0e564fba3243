// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.name.Names;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.HashMap;
import java.util.Map;

/// Counts the messages in an old broker's system queues that its statistics omit. RocketMQ reports such a queue only
/// once it has an offset in it: 4.9 after it has delivered the first message of a delay level, and every version after
/// it has passed the first half message.
record PendingMessages(RemoteCluster cluster, Address broker) {
    private static final int DEFAULT_DELAY_LEVELS = 18;

    /// Returns the broker's runtime statistics, completed with an entry for every delay level.
    Map<String, String> withAllDelayLevels(Map<String, String> runtime) throws Failure {
        var all = new HashMap<>(runtime);
        var delays = cluster.settings(broker).get("messageDelayLevel");
        int levels = delays == null ? DEFAULT_DELAY_LEVELS : delays.strip().split(" +", -1).length;
        for (int level = 1; level <= levels; level++) {
            var key = BrokerInventory.SCHEDULE + level;
            if (!all.containsKey(key)) all.put(key, "0," + stored(Names.SCHEDULE_TOPIC, level - 1));
        }
        return all;
    }

    long halfMessages() throws Failure {
        return stored(Names.HALF_TOPIC, 0);
    }

    private long stored(String topic, int queueId) throws Failure {
        var queue = Fields.builder().add("topic", topic).add("queueId", queueId).build();
        long end = offset(RequestCode.GET_MAX_OFFSET, queue);
        return end == 0 ? 0 : end - offset(RequestCode.GET_MIN_OFFSET, queue);
    }

    private long offset(int code, Fields queue) throws Failure {
        var offset = cluster.send(broker, code, queue).fields().get("offset");
        if (offset == null || !offset.matches("-?[0-9]{1,18}"))
            throw new Failure(
                    ExitCode.REJECTED,
                    broker + " returned no offset of " + queue.get("topic"),
                    "check that --from is a RocketMQ cluster");
        return Math.max(0, Long.parseLong(offset));
    }
}
