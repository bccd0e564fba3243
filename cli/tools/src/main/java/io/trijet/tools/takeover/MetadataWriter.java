// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;

/// Makes topics and groups on every broker name of this cluster, many with one request. While leaders change it
/// tries again: to do it twice does no harm.
record MetadataWriter(RemoteCluster cluster) {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    void putTopics(List<TopicConfig> topics) throws Failure, InterruptedException {
        put(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", topics);
    }

    void putGroups(List<GroupConfig> groups) throws Failure, InterruptedException {
        put(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, "groupConfigList", groups);
    }

    private void put(int code, String member, List<? extends JsonBody> configs) throws Failure, InterruptedException {
        if (configs.isEmpty()) return;
        var body = Json.writeBytes(
                JsonObject.builder().put(member, configs, JsonBody::toJson).build());
        long began = System.nanoTime();
        while (true) {
            try {
                put(code, body);
                return;
            } catch (Failure e) {
                boolean mayPass = e.code() == ExitCode.UNREACHABLE || e.code() == ExitCode.TRY_AGAIN;
                if (!mayPass || System.nanoTime() - began > PATIENCE.toNanos()) throw e;
            }
            Thread.sleep(PAUSE);
        }
    }

    private void put(int code, MemorySegment body) throws Failure {
        var leaders = cluster.ownLeaders();
        if (leaders.isEmpty())
            throw new Failure(ExitCode.TRY_AGAIN, "nobody leads this cluster", "look at trijet status");
        for (var leader : leaders.entrySet())
            cluster.ask(leader.getValue(), code, Fields.of("bname", leader.getKey()), body);
    }
}
