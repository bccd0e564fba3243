// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.Requests;
import io.trijet.tools.wire.TopicAdmin;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Copies the old brokers' dead letters into the same topics of this cluster, where they can be read and redriven.
///
/// Progress is stored on the old broker, as the offset of a system group, so the copy can be repeated. After an
/// interruption up to 32 messages are duplicated.
public record DeadLetterCopy(InventoryReader old, RemoteCluster own, Consumer<String> progress) {
    private static final int MAX_AT_ONCE = 32;
    private static final int COMPRESSION = MessageSysFlag.COMPRESSED | MessageSysFlag.COMPRESSION_MASK;
    /// With these properties a copy would wait for its delivery time or its transaction again, or be rejected.
    private static final List<String> OVER = List.of(
            PropertyNames.DELAY_LEVEL,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MILLIS,
            PropertyNames.TIMER_DELIVER_MILLIS,
            PropertyNames.TIMER_DUE_MILLIS,
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.TRANSACTION_PREPARED,
            PropertyNames.MULTI_DISPATCH,
            PropertyNames.LITE_TOPIC);

    /// Returns how many were copied of each group.
    public SortedMap<String, Long> run() throws Failure {
        var copied = new TreeMap<String, Long>();
        for (var address : old.oldLeaders().values()) {
            for (var topic : old.deadLetterTopics(address)) {
                var left = old.uncopiedDeadLetters(address, topic.name());
                if (left.isEmpty()) continue;
                // Early versions make these topics unreadable.
                if (!Permission.isReadable(topic.permission()))
                    new BrokerGate(old.cluster(), "").putTopic(address, Permissions.with(Permission.READ_WRITE, topic));
                var here = own.admin().leaders();
                for (var queue : left.entrySet()) {
                    long count = copy(address, queue.getKey(), queue.getValue(), here.firstEntry());
                    copied.merge(Names.groupOf(topic.name()).orElse(topic.name()), count, Long::sum);
                }
            }
        }
        return copied;
    }

    private long copy(Address from, MessageQueue queue, TopicStats.QueueRange range, Map.Entry<String, Address> to)
            throws Failure {
        if (own.queues(own.present().nameServers().getFirst(), queue.topic()).stream()
                .noneMatch(counts -> counts.brokerName().equals(to.getKey())))
            TopicAdmin.of(own.admin()).put(to.getKey(), TopicConfig.of(queue.topic(), 1, Permission.READ_WRITE), "");
        progress.accept("copying " + (range.maxOffset() - range.minOffset()) + " of " + queue.topic() + " from "
                + queue.brokerName() + " ...");
        long count = 0;
        for (long offset = range.minOffset(); offset < range.maxOffset(); ) {
            var read = pull(from, queue, offset);
            for (var message : MessageCodec.decodeAll(read.body())) {
                send(to, message);
                count++;
            }
            offset = Long.parseLong(String.valueOf(read.fields().get("nextBeginOffset")));
            old.cluster()
                    .ask(
                            from,
                            RequestCode.UPDATE_CONSUMER_OFFSET,
                            InventoryReader.ofCopier(queue)
                                    .add("commitOffset", offset)
                                    .build());
        }
        return count;
    }

    private Frame pull(Address from, MessageQueue queue, long offset) throws Failure {
        var fields = InventoryReader.ofCopier(queue)
                .add("queueOffset", offset)
                .add("maxMsgNums", MAX_AT_ONCE)
                .add("sysFlag", PullSysFlag.SUBSCRIPTION)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", "*")
                .add("subVersion", 0)
                .add("expressionType", Subscription.TAG);
        return Requests.as(old.cluster().caller())
                .success(List.of(from), RequestCode.PULL_MESSAGE, fields.build(), Response.NO_BODY);
    }

    private void send(Map.Entry<String, Address> to, StoredMessage message) throws Failure {
        var properties = message.properties().edit();
        OVER.forEach(properties::remove);
        var fields = Fields.builder()
                .add("a", Names.OPERATOR_PRODUCER)
                .add("b", message.topic())
                .add("c", Names.TEMPLATE_TOPIC)
                .add("d", 1)
                .add("e", 0)
                .add("f", message.sysFlag() & COMPRESSION)
                .add("g", message.bornTimestamp())
                .add("h", message.flag())
                .add("i", properties.build().encodedText())
                .add("j", message.reconsumeTimes())
                .add("n", to.getKey());
        Requests.as(own.caller())
                .success(List.of(to.getValue()), RequestCode.SEND_MESSAGE_V2, fields.build(), message.body());
    }
}
