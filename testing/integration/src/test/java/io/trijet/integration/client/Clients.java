// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.RecordingProducer;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.RouteRefresh;
import io.trijet.integration.cluster.TestCluster;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.MessageListener;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// Makes official clients with names of their own and shuts them all down in the end, the youngest first.
public final class Clients implements AutoCloseable {
    /// The clients' own 3 seconds are too few for a first request on a busy machine.
    private static final int PATIENCE_MILLIS = 10_000;

    private final String namesrv;
    /// Signs requests; null for clients that are no users.
    private final @Nullable RPCHook user;

    private final boolean useTls;
    private RouteRefresh refresh = RouteRefresh.QUICK;
    private OptionalInt pollNameServerMillis = OptionalInt.empty();
    private final Deque<Runnable> shutdowns = new ArrayDeque<>();

    public Clients(String namesrv) {
        this(namesrv, null, false);
    }

    private Clients(String namesrv, @Nullable RPCHook user, boolean useTls) {
        this.namesrv = namesrv;
        this.user = user;
        this.useTls = useTls;
    }

    /// As a user.
    public static Clients of(String namesrv, RPCHook user) {
        return new Clients(namesrv, user, false);
    }

    /// They speak TLS, as a user.
    public static Clients secured(String namesrv, RPCHook user) {
        return new Clients(namesrv, user, true);
    }

    /// Sets the intervals of the clients that are created from now on.
    public Clients refreshing(RouteRefresh other) {
        refresh = other;
        return this;
    }

    public RouteRefresh refresh() {
        return refresh;
    }

    /// Overrides only the route polling interval, for the clients that are created from now on.
    public Clients pollingEvery(int millis) {
        pollNameServerMillis = OptionalInt.of(millis);
        return this;
    }

    /// A name nobody else uses: topics and groups of different tests never meet.
    public static String unique(String prefix) {
        return prefix + "-" + UUID.randomUUID().toString().substring(0, 8);
    }

    public DefaultMQProducer producer() throws MQClientException {
        return producer(unique("pg"));
    }

    public DefaultMQProducer producer(String group) throws MQClientException {
        DefaultMQProducer producer = new DefaultMQProducer(group, user);
        prepare(producer, "producer");
        producer.setSendMsgTimeout(PATIENCE_MILLIS);
        producer.start();
        shutdowns.push(producer::shutdown);
        return producer;
    }

    /// Sends without a break to a topic that is there. The caller closes it.
    public SendingApplication send(String topic, SendingApplication.Pace pace) throws MQClientException {
        pace.pollNameServerMillis().ifPresent(this::pollingEvery);
        var producer = producer();
        producer.fetchPublishMessageQueues(topic);
        return SendingApplication.start(RecordingProducer.of(producer), topic, SentMessageId.newRun(), pace);
    }

    /// Asks `listener` what becomes of its transactions, also when a broker checks.
    public TransactionMQProducer transactionProducer(String group, TransactionListener listener)
            throws MQClientException {
        TransactionMQProducer producer = new TransactionMQProducer(group, user);
        prepare(producer, "producer");
        producer.setSendMsgTimeout(PATIENCE_MILLIS);
        producer.setTransactionListener(listener);
        producer.start();
        shutdowns.push(producer::shutdown);
        return producer;
    }

    /// Starts a push consumer of the whole topic, from its first message.
    public DefaultMQPushConsumer consume(String group, String topic, MessageListener listener)
            throws MQClientException {
        var consumer = pushConsumer(group);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        if (listener instanceof MessageListenerOrderly orderly) consumer.registerMessageListener(orderly);
        else consumer.registerMessageListener((MessageListenerConcurrently) listener);
        consumer.start();
        return consumer;
    }

    /// The same in a new group. Returns what it is given.
    public Received read(String topic) throws MQClientException {
        var received = new Received();
        consume(unique("cg"), topic, received.concurrently());
        return received;
    }

    /// Not started: the test sets what it is about, then starts it.
    public DefaultMQPushConsumer pushConsumer(String group) {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, user, new AllocateMessageQueueAveragely());
        prepare(consumer, "consumer");
        shutdowns.push(consumer::shutdown);
        return consumer;
    }

    /// Not started.
    public DefaultLitePullConsumer litePullConsumer(String group) {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(group, user);
        prepare(consumer, "lite");
        shutdowns.push(consumer::shutdown);
        return consumer;
    }

    /// A topic with one queue on each broker name, whose messages are kept for a month.
    public void createKeptTopic(String topic) throws Exception {
        var admin = admin();
        var config = new TopicConfig(topic, 1, 1);
        config.setAttributes(Map.of("+reserve.time", "720"));
        for (var broker : admin.examineBrokerClusterInfo().getBrokerAddrTable().values())
            admin.createAndUpdateTopicConfig(broker.selectBrokerAddr(), config);
        TestCluster.await("the topic's route")
                .until(() -> !admin.examineTopicRouteInfo(topic).getQueueDatas().isEmpty());
    }

    public DefaultMQAdminExt admin() throws MQClientException {
        DefaultMQAdminExt admin = new DefaultMQAdminExt(user);
        prepare(admin, "admin");
        admin.start();
        shutdowns.push(admin::shutdown);
        return admin;
    }

    /// Ends a consumer that has got all of the topic, once its group's progress is safe. What it commits as it ends
    /// would not do: that is sent one-way, and is lost if a leader is elected just then.
    @SuppressWarnings("deprecation") // A push consumer has no other way to commit at once.
    public void endWithoutLag(DefaultMQPushConsumer consumer, String topic) throws MQClientException {
        var admin = admin();
        var queues = consumer.fetchSubscribeMessageQueues(topic);
        Awaitility.await("the group's progress to be safe")
                .atMost(TestCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    queues.forEach(consumer.getOffsetStore()::persist);
                    var stats = admin.examineConsumeStats(consumer.getConsumerGroup(), topic);
                    assertThat(stats.getOffsetTable().keySet()).containsAll(queues);
                    assertThat(stats.computeTotalDiff()).isZero();
                });
        consumer.shutdown();
    }

    private void prepare(ClientConfig client, String instance) {
        client.setNamesrvAddr(namesrv);
        client.setUseTLS(useTls);
        refresh.applyTo(client);
        pollNameServerMillis.ifPresent(client::setPollNameServerInterval);
        client.setMqClientApiTimeout(PATIENCE_MILLIS);
        client.setInstanceName(unique(instance));
    }

    @Override
    public void close() {
        while (!shutdowns.isEmpty()) shutdowns.pop().run();
    }
}
