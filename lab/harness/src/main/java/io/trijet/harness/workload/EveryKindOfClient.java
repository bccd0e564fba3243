// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.Gaps;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.grpc.GrpcAccess;
import io.trijet.harness.workload.ConsumingApplication.Subscription;
import io.trijet.protocol.body.Assignment;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.RequestModeSetting;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.java.message.MessageViewImpl;
import org.apache.rocketmq.common.message.Message;

/// One official client of each kind with default settings, each using every shard, and a record of when each made
/// progress. The remoting producer selects its queues, so it cannot fail over to another shard.
public final class EveryKindOfClient implements AutoCloseable {
    private static final int BODY_BYTES = 200;
    private static final String ORDERED_PRODUCER = "ordered producer";
    private static final String GRPC_PRODUCER = "version 5 producer";
    private static final String GRPC_CONSUMER = "version 5 push consumer";

    /// A successful send to a shard, or a message received from it.
    private record Progress(String broker, long atNanos) {}

    /// The cluster's client endpoints and broker names.
    public record Cluster(String nameServers, GrpcAccess grpc, List<String> brokers) {}

    private final Cluster cluster;
    private final String topic;
    private final String run = SentMessageId.newRun();
    private final SendingApplication ordered;
    private final SendingApplication grpcSends;
    private final Map<String, ConsumingApplication> consumers = new LinkedHashMap<>();
    private final Queue<Progress> grpcDeliveries = new ConcurrentLinkedQueue<>();
    private final List<AutoCloseable> grpcClients = new ArrayList<>();

    private EveryKindOfClient(Cluster cluster, String topic, Duration pause) {
        this.cluster = cluster;
        this.topic = topic;
        ordered = new SendingApplication(pause);
        grpcSends = new SendingApplication(pause);
    }

    /// Starts all clients. The two topics returned by `topics(topic)` must exist, with one queue on each shard.
    /// Producers sleep for `pause` after each message.
    public static EveryKindOfClient start(Cluster cluster, String topic, Duration pause) throws Failure {
        var clients = new EveryKindOfClient(cluster, topic, pause);
        try {
            clients.startGrpc();
            clients.startRemoting();
            return clients;
        } catch (Failure | RuntimeException e) {
            clients.close();
            throw e;
        }
    }

    /// Returns the topic of the remoting clients and the topic of the version 5 clients.
    public static List<String> topics(String topic) {
        return List.of(topic, topic + "-v5");
    }

    private void startRemoting() throws Failure {
        var pop = subscription("pop", false);
        var admin = Connections.admin(cluster.nameServers);
        admin.createGroup(GroupConfig.named(pop.group()));
        admin.setRequestMode(new RequestModeSetting(topic, pop.group(), Assignment.RequestMode.POP, 0));
        var producer = ordered.owning(
                RecordingProducer.start(cluster.nameServers, "trijet-ordered", run, OptionalInt.empty()));
        if (!producer.findTopic(topic))
            throw new ClusterException("no name server knows topic " + topic, "try again in a moment");
        for (int i = 0; i < cluster.brokers.size(); i++) {
            int key = i;
            ordered.launch("ordered-" + key, number -> {
                var id = new SentMessageId(run, key, number);
                return producer.sendInOrder(
                        id, new Message(topic, "", id.toString(), MessageBody.of(id, BODY_BYTES)), key);
            });
        }
        consumers.put("push consumer", ConsumingApplication.start(cluster.nameServers, subscription("push", false)));
        consumers.put(
                "ordered consumer", ConsumingApplication.start(cluster.nameServers, subscription("ordered", true)));
        consumers.put("POP consumer", ConsumingApplication.popping(cluster.nameServers, pop));
    }

    private Subscription subscription(String kind, boolean isOrdered) {
        return new Subscription(
                topic, "trijet-" + kind + "-" + run, MessageSelector.byTag("*"), isOrdered, OptionalInt.empty());
    }

    private void startGrpc() throws Failure {
        var own = topics(topic).getLast();
        grpcClients.add(cluster.grpc.pushConsumer("trijet-v5-" + run, own, message -> {
            var broker =
                    ((MessageViewImpl) message).getMessageQueue().getBroker().getName();
            grpcDeliveries.add(new Progress(broker, System.nanoTime()));
            return ConsumeResult.SUCCESS;
        }));
        var producer = cluster.grpc.producer(own);
        grpcClients.add(producer);
        grpcSends.launch(
                "send-v5", number -> GrpcAccess.send(producer, own, new SentMessageId(run, 0, number), BODY_BYTES));
    }

    /// Returns the timestamps of successful sends or deliveries for each kind of client, with one array per shard.
    /// The gRPC producer has only one array, because the broker chooses the shard for its sends.
    private Map<String, List<long[]>> series() {
        var series = new LinkedHashMap<String, List<long[]>>();
        series.put(
                ORDERED_PRODUCER,
                byBroker(ordered.sent().stream()
                        .flatMap(one -> one.place().stream()
                                .map(place -> new Progress(place.queue().broker(), one.endedNanos())))
                        .toList()));
        consumers.forEach((kind, consumer) -> series.put(
                kind,
                byBroker(consumer.deliveries().stream()
                        .map(one -> new Progress(one.place().queue().broker(), one.atNanos()))
                        .toList())));
        series.put(
                GRPC_PRODUCER,
                List.<long[]>of(grpcSends.sent().stream()
                        .filter(SentMessage::isAcknowledged)
                        .mapToLong(SentMessage::endedNanos)
                        .toArray()));
        series.put(GRPC_CONSUMER, byBroker(List.copyOf(grpcDeliveries)));
        return series;
    }

    private List<long[]> byBroker(List<Progress> all) {
        return cluster.brokers.stream()
                .map(broker -> all.stream()
                        .filter(one -> one.broker.equals(broker))
                        .mapToLong(Progress::atNanos)
                        .toArray())
                .toList();
    }

    /// Returns the kinds of client that have made no progress on at least one shard since `nanos`.
    public List<String> stuckSince(long nanos) {
        var stuck = series();
        stuck.values()
                .removeIf(each ->
                        each.stream().allMatch(times -> Arrays.stream(times).anyMatch(at -> at - nanos > 0)));
        return List.copyOf(stuck.keySet());
    }

    /// Returns, for each kind of client, the longest time without progress on any one shard.
    public Map<String, Long> gapsMillis(long fromNanos, long toNanos) {
        var gaps = new LinkedHashMap<String, Long>();
        series().forEach((kind, each) -> gaps.put(
                kind,
                each.stream()
                        .mapToLong(times -> Gaps.longestMillis(times, fromNanos, toNanos))
                        .max()
                        .orElseThrow()));
        return gaps;
    }

    /// Stops the producers.
    public void stop() throws InterruptedException {
        grpcSends.stop();
        ordered.stop();
    }

    /// Returns the acknowledged sends of the ordered producer.
    public List<Acknowledged> acknowledged() {
        return ordered.acknowledged();
    }

    public long failedCount() {
        return ordered.failedCount() + grpcSends.failedCount();
    }

    @Override
    public void close() {
        ordered.close();
        grpcSends.close();
        consumers.values().forEach(ConsumingApplication::close);
        grpcClients.forEach(GrpcAccess::close);
    }
}
