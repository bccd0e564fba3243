// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.broker.SimulatedBroker;
import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.name.Names;
import io.trijet.session.GrpcRequests;
import io.trijet.session.SimulatedGrpcClient;
import io.trijet.session.call.Method;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Fuzzes every reader of a stored message's properties: timers, transactions and their checks, filters, pops, the
/// gRPC conversion, retries and dead letters, the key index, the console, and recovery. None may throw, and an
/// ordinary message beside the hostile one must still be delivered.
///
/// ```
/// input:  system flag (1) | room (1) | properties, as a remoting producer sends them
/// ```
///
/// Unless `room` is 0, the properties are padded until only that many bytes are left for the properties that the broker
/// adds.
public final class StoredPropertiesAttack implements FuzzTarget {
    private static final String TOPIC = GrpcRequests.TOPIC.getName();
    private static final String SQL = "n > 1 OR TAGS IN ('a') OR KEYS CONTAINS 'k' OR good = 'yes'";
    private static final String GOOD = "good\1yes\2";
    private static final int HEAD_BYTES = 2;
    private static final int PULL_HAS_SUBSCRIPTION = 4;
    /// The time to wait for the first check of a transaction.
    private static final int WAIT_SECONDS = 8;

    @Override
    public void attack(byte[] input) {
        if (input.length < HEAD_BYTES) return;
        var broker = new SimulatedBroker();
        if (send(broker, 0, GOOD).isEmpty()) throw new AssertionError("the ordinary message is rejected");
        var sent = send(broker, input[0], properties(input));
        if (sent.isEmpty()) return;
        var client = new SimulatedGrpcClient(broker);
        long position = MessageId.parse(field(sent.get(), "msgId")).physicalOffset();
        show(broker.request(RequestCode.VIEW_MESSAGE_BY_ID, Fields.of("offset", Long.toString(position)), ""));
        client.call(Method.TELEMETRY, GrpcRequests.producerSettings().toByteArray());
        for (int second = 0; second < WAIT_SECONDS; second++) broker.pass(Duration.ofSeconds(1));
        commit(broker, sent.get(), position);
        receive(client, "all", FilterType.TAG, "*");
        receive(client, "sql", FilterType.SQL, SQL);
        pullAndSearch(broker);
        for (int level : new int[] {1, -1}) sendBack(broker, position, level);
        broker.restart();
        broker.pass(Duration.ofSeconds(2));
    }

    private static String properties(byte[] input) {
        var given = new String(input, HEAD_BYTES, input.length - HEAD_BYTES, StandardCharsets.UTF_8);
        int padding = MessageProperties.MAX_BYTES - Byte.toUnsignedInt(input[1]) - input.length - 1;
        return input[1] == 0 || padding < 1 ? given : "p\1" + "x".repeat(padding) + "\2" + given;
    }

    private static String field(Frame answer, String name) {
        return String.valueOf(answer.fields().get(name));
    }

    private static Optional<Frame> send(SimulatedBroker broker, int sysFlag, String properties) {
        var fields = Fields.builder()
                .add("a", TOPIC)
                .add("b", TOPIC)
                .add("c", Names.TEMPLATE_TOPIC)
                .add("d", 1)
                .add("e", 0)
                .add("f", sysFlag & 0xff)
                .add("g", 1)
                .add("h", 0)
                .add("i", properties);
        return broker.request(RequestCode.SEND_MESSAGE_V2, fields.build(), "body")
                .filter(answer -> answer.code() == ResponseCode.SUCCESS);
    }

    private static void commit(SimulatedBroker broker, Frame sent, long position) {
        var fields = Fields.builder()
                .add("producerGroup", TOPIC)
                .add("tranStateTableOffset", field(sent, "queueOffset"))
                .add("commitLogOffset", position)
                .add("commitOrRollback", MessageSysFlag.TRANSACTION_COMMIT)
                .add("fromTransactionCheck", false)
                .add("msgId", "0A0B");
        broker.request(RequestCode.END_TRANSACTION, fields.build(), "");
    }

    private static void receive(SimulatedGrpcClient client, String group, FilterType type, String filter) {
        var request = GrpcRequests.receive(group, type, filter).toByteArray();
        var answer = client.call(Method.RECEIVE_MESSAGE, request);
        boolean hasGood = answer.stream()
                .anyMatch(part -> ((ReceiveMessageResponse) part).getMessage().containsUserProperties("good"));
        if (!hasGood) throw new AssertionError("the ordinary message is not delivered: " + answer);
    }

    private static void pullAndSearch(SimulatedBroker broker) {
        var pull = Fields.builder()
                .add("consumerGroup", "pulling")
                .add("topic", TOPIC)
                .add("queueId", 0)
                .add("queueOffset", 0)
                .add("maxMsgNums", 32)
                .add("sysFlag", PULL_HAS_SUBSCRIPTION)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", SQL)
                .add("expressionType", "SQL92")
                .add("subVersion", 0);
        show(broker.request(RequestCode.PULL_MESSAGE, pull.build(), ""));
        var search = Fields.builder()
                .add("topic", TOPIC)
                .add("key", "k")
                .add("maxNum", 32)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE);
        show(broker.request(RequestCode.QUERY_MESSAGE, search.build(), ""));
    }

    private static void sendBack(SimulatedBroker broker, long position, int delayLevel) {
        var fields = Fields.builder()
                .add("offset", position)
                .add("group", "pulling")
                .add("delayLevel", delayLevel)
                .add("originTopic", TOPIC);
        broker.request(RequestCode.CONSUMER_SEND_MSG_BACK, fields.build(), "");
    }

    /// Converts the messages of a successful response to rows, as the console does.
    private static void show(Optional<Frame> answer) {
        if (answer.isEmpty() || answer.get().code() != ResponseCode.SUCCESS) return;
        for (var message : MessageCodec.decodeAll(answer.get().body()))
            MessageRow.of(message, 0, SimulatedBroker.NAME, 100);
    }

    @Override
    public List<byte[]> seeds() {
        return Stream.of(
                        seed(0, "TAGS=a;KEYS=k l;UNIQ_KEY=0A0B;n=2;WAIT=true;__SHARDINGKEY=s;TRACE_CONTEXT=t;"),
                        seed(MessageSysFlag.COMPRESSED, "DELAY=1;KEYS=k;"),
                        seed(0, "TIMER_DELAY_MS=1;TIMER_DELIVER_MS=1;UNIQ_KEY=0A0B;"),
                        seed(0, "TIMER_DELAY_SEC=1;TIMER_OUT_MS=1;REAL_TOPIC=T;REAL_QID=0;"),
                        seed(0, "TIMER_DELIVER_MS=1;TIMER_DEL_UNIQKEY=T+0A0B;"),
                        seed(0, "RETRY_TOPIC=T;RECONSUME_TIME=1;MAX_RECONSUME_TIMES=2;ORIGIN_MESSAGE_ID=0A;POP_CK=1;"),
                        seed(0, "DLQ_ORIGIN_TOPIC=T;DLQ_ORIGIN_MESSAGE_ID=0A;SENT_AGAIN_FROM=1;"),
                        seed(0, "CORRELATION_ID=c;REPLY_TO_CLIENT=c;TTL=1;CLUSTER=trijet;CHECKED_HALF_MESSAGES=1;"),
                        seed(
                                MessageSysFlag.TRANSACTION_PREPARED,
                                "TRAN_MSG=true;PGROUP=T;UNIQ_KEY=0A0B;CHECK_IMMUNITY_TIME_IN_SECONDS=1;"
                                        + "TRANSACTION_CHECK_TIMES=1;__transactionId__=t;"))
                .toList();
    }

    private static byte[] seed(int sysFlag, String properties) {
        return ((char) sysFlag + "\0" + properties.replace('=', '\1').replace(';', '\2'))
                .getBytes(StandardCharsets.UTF_8);
    }
}
