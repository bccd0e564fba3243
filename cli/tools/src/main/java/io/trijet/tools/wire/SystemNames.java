// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.protocol.name.Names;
import java.util.Set;

/// The groups that RocketMQ's brokers and tools use internally (`MixAll`). Pure.
public final class SystemNames {
    /// The consumer group of RocketMQ's transaction checker. Its lag counts the undecided transactions.
    public static final String TRANSACTION_GROUP = "CID_RMQ_SYS_TRANS";
    /// The topic through which `rocketmq-proxy` instances notify each other of their clients.
    public static final String PROXY_TOPIC = "DefaultHeartBeatSyncerTopic";

    private static final Set<String> GROUPS = Set.of(
            "DEFAULT_CONSUMER",
            "DEFAULT_PRODUCER",
            Names.TOOLS_GROUP,
            "SCHEDULE_CONSUMER",
            "FILTERSRV_CONSUMER",
            "__MONITOR_CONSUMER",
            "CLIENT_INNER_PRODUCER",
            "SELF_TEST_P_GROUP",
            "SELF_TEST_C_GROUP",
            "CID_ONS-HTTP-PROXY",
            "CID_ONSAPI_PERMISSION",
            "CID_ONSAPI_OWNER",
            "CID_ONSAPI_PULL");

    private SystemNames() {}

    public static boolean isGroup(String name) {
        return GROUPS.contains(name) || name.startsWith("CID_RMQ_SYS_");
    }
}
