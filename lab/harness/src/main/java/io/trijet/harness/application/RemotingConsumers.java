// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.tools.wire.OwnCredentials;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;

/// Starts a consumer of the remoting client, version 4.9 or later, with its default settings.
record RemotingConsumers(ApplicationContext context, ClientRole role) {
    AutoCloseable start() throws MQClientException, ReflectiveOperationException {
        return role.kind() == ClientKind.LITE_PULL ? startLitePull() : startPush();
    }

    private AutoCloseable startLitePull() throws MQClientException {
        var consumer = new DefaultLitePullConsumer(role.name(), OwnCredentials.hook());
        consumer.setNamesrvAddr(context.nameServers());
        for (var topic : role.topics()) consumer.subscribe(topic, role.filter());
        consumer.start();
        return PollingThread.start(context, role, () -> consume(consumer.poll()), consumer::shutdown);
    }

    private AutoCloseable startPush() throws MQClientException, ReflectiveOperationException {
        var consumer =
                new DefaultMQPushConsumer(role.name(), OwnCredentials.hook(), new AllocateMessageQueueAveragely());
        consumer.setNamesrvAddr(context.nameServers());
        for (var topic : role.topics()) consumer.subscribe(topic, role.filter());
        if (role.kind() == ClientKind.POP) consumer.setClientRebalance(false);
        if (role.kind() == ClientKind.BROADCASTING) broadcast(consumer);
        MessageListenerOrderly orderly = (messages, _) ->
                consume(messages) ? ConsumeOrderlyStatus.SUCCESS : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
        MessageListenerConcurrently concurrently = (messages, _) -> consume(messages)
                ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        if (role.kind() == ClientKind.ORDERED) consumer.registerMessageListener(orderly);
        else consumer.registerMessageListener(concurrently);
        consumer.start();
        return consumer::shutdown;
    }

    /// Selects broadcasting by reflection, because 4.9 has the enum `MessageModel` in another package.
    private void broadcast(DefaultMQPushConsumer consumer) throws ReflectiveOperationException {
        var model = DefaultMQPushConsumer.class.getMethod("getMessageModel").getReturnType();
        DefaultMQPushConsumer.class
                .getMethod("setMessageModel", model)
                .invoke(consumer, model.getField("BROADCASTING").get(null));
        // The default name would give all processes of one machine the same client id.
        consumer.setInstanceName(context.instance());
    }

    /// Returns true for the consumers whose first attempt at a message never comes from a retry topic.
    private boolean recordsCopies() {
        return role.kind() == ClientKind.PUSH || role.kind() == ClientKind.ORDERED;
    }

    /// Returns false for a retry. One that the client has sent to its retry topic itself can lack the count.
    private static boolean isFirstDelivery(MessageExt message) {
        return message.getReconsumeTimes() == 0 && message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC) == null;
    }

    private boolean consume(List<MessageExt> messages) {
        for (var message : messages) {
            var queue = message.getBrokerName() + "/" + message.getQueueId();
            if (recordsCopies() && isFirstDelivery(message))
                context.recordCopy(message.getBody(), message.getMsgId(), queue + "@" + message.getQueueOffset());
            if (!context.consume(role, message.getBody(), message.getTags(), queue, message.getReconsumeTimes() + 1))
                return false;
        }
        return true;
    }
}
