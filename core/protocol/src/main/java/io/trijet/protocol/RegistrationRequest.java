// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.ANY_REPLICA;
import static io.trijet.protocol.Command.Scope.NODE;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.cluster;
import static io.trijet.protocol.access.Action.UPDATE;

import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.zip.CRC32;

/// Requests with which RocketMQ's brokers register with a name server and renew their registration (RocketMQ:
/// `RegisterBrokerRequestHeader`, `RegisterBrokerBody`).
public sealed interface RegistrationRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(to("REGISTER_BROKER", 103, NODE, ANY_REPLICA), RegistrationRequest::register, cluster(UPDATE)),
            command(
                    to("UNREGISTER_BROKER", 104, NODE, ANY_REPLICA),
                    (in, _) -> new UnregisterBroker(replica(in)),
                    cluster(UPDATE)),
            command(
                    to("QUERY_DATA_VERSION", 322, NODE, ANY_REPLICA),
                    (in, body) -> new QueryDataVersion(replica(in), DataVersion.fromJson(Json.read(body))),
                    cluster(UPDATE)),
            command(
                    to("BROKER_HEARTBEAT", 904, NODE, ANY_REPLICA),
                    (in, _) -> new BrokerHeartbeat(in.text("brokerName"), in.text("brokerAddr")),
                    cluster(UPDATE)),
            command(
                    to("REGISTER_TOPIC_IN_NAMESRV", 217, NODE, ANY_REPLICA),
                    (in, body) -> new RegisterTopic(in.text("topic"), TopicRoute.fromJson(Json.read(body))),
                    cluster(UPDATE)));

    private static Replica replica(Fields fields) throws InvalidRequestException {
        return new Replica(
                fields.text("clusterName"),
                fields.text("brokerName"),
                fields.number("brokerId"),
                fields.text("brokerAddr"));
    }

    private static RegisterBroker register(Fields fields, MemorySegment body) throws InvalidRequestException {
        if (fields.flag("compressed", false))
            throw new InvalidRequestException(
                    ResponseCode.INVALID_PARAMETER,
                    "compressed registrations are not supported: set compressedRegister = false on the broker");
        long expected = fields.number("bodyCrc32", 0);
        if (expected != 0 && expected != checksum(body))
            throw new InvalidRequestException(ResponseCode.INVALID_PARAMETER, "the body's checksum does not match");
        return new RegisterBroker(
                replica(fields),
                fields.text("haServerAddr", ""),
                fields.get("enableActingMaster") != null,
                fields.number("heartbeatTimeoutMillis", RegisterBroker.TIMEOUT_MILLIS),
                TopicConfigs.fromJson(Json.readObject(body)
                        .object("topicConfigSerializeWrapper")
                        .orElseGet(() -> JsonObject.builder().build())));
    }

    /// Computes a CRC-32 with the sign bit cleared, like RocketMQ's `UtilAll.crc32`.
    private static long checksum(MemorySegment body) {
        var checksum = new CRC32();
        checksum.update(body.asByteBuffer());
        return checksum.getValue() & Integer.MAX_VALUE;
    }

    /// One broker process (master or slave) of a shard. Clients connect to `address`; `id` 0 is the master.
    record Replica(String cluster, String broker, long id, String address) {}

    /// Registers a broker with either all of its topics or the changed ones. `mayActForMaster` is true for RocketMQ
    /// 5 brokers, where a slave may supply the topic list while the master is down.
    record RegisterBroker(
            Replica replica, String haAddress, boolean mayActForMaster, long timeoutMillis, TopicConfigs topics)
            implements RegistrationRequest {
        /// The heartbeat timeout for a broker that does not specify one.
        public static final long TIMEOUT_MILLIS = 120_000;
    }

    record UnregisterBroker(Replica replica) implements RegistrationRequest {}

    /// Checks whether a broker's topic version differs from the one that it last registered.
    record QueryDataVersion(Replica replica, DataVersion version) implements RegistrationRequest {}

    record BrokerHeartbeat(String broker, String address) implements RegistrationRequest {}

    /// Registers the queues of one topic on several shards at once.
    record RegisterTopic(String topic, TopicRoute route) implements RegistrationRequest {}
}
