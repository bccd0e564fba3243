// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// Replication status seen by one broker (RocketMQ: `HARuntimeInfo`).
public record HaStatus(boolean leader, Self self, List<Replica> replicas, long leaderEnd, String leaderAddress)
        implements JsonBody {
    /// One replica, seen by its leader.
    public record Replica(
            String address,
            long acknowledged,
            long lagBytes,
            boolean inSync,
            long transferredFrom,
            long bytesPerSecond) {
        static Replica fromJson(JsonObject json) {
            return new Replica(
                    json.text("addr", ""),
                    json.number("slaveAckOffset", 0),
                    json.number("diff", 0),
                    json.bool("inSync", false),
                    json.number("transferFromWhere", 0),
                    json.number("transferredByteInSecond", 0));
        }

        JsonObject toJson() {
            return JsonObject.builder()
                    .put("addr", address)
                    .put("diff", lagBytes)
                    .put("inSync", inSync)
                    .put("slaveAckOffset", acknowledged)
                    .put("transferFromWhere", transferredFrom)
                    .put("transferredByteInSecond", bytesPerSecond)
                    .build();
        }
    }

    /// The responding broker's own log: its end, its growth per second, and when it last grew.
    public record Self(long end, long bytesPerSecond, long grownMillis) {}

    public HaStatus {
        replicas = List.copyOf(replicas);
    }

    public static List<Replica> replicasFromJson(JsonValue status) {
        return JsonObject.asObject("the status", status).objects("haConnectionInfo").stream()
                .map(Replica::fromJson)
                .toList();
    }

    @Override
    public JsonObject toJson() {
        var follower = JsonObject.builder()
                .put("lastReadTimestamp", self.grownMillis())
                .put("lastWriteTimestamp", self.grownMillis())
                .put("masterAddr", leaderAddress)
                .put("masterFlushOffset", leaderEnd)
                .put("maxOffset", self.end())
                .put("transferredByteInSecond", self.bytesPerSecond())
                .build();
        return JsonObject.builder()
                .put("haClientRuntimeInfo", follower)
                .put("haConnectionInfo", replicas, Replica::toJson)
                .put(
                        "inSyncSlaveNums",
                        replicas.stream().filter(Replica::inSync).count())
                .put("master", leader)
                .put("masterCommitLogMaxOffset", leaderEnd)
                .build();
    }
}
