// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.traffic;

import io.trijet.integration.client.GrpcClients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.tools.cli.Connections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;

/// An application with clients of version 5 that have their default settings, but for a patient
/// time-out. It sends messages of every kind, and its
/// consumers fail at some of them once, and at a few always.
public final class GrpcTraffic implements AutoCloseable {
    /// Keys for the nodes, so that a transaction check that is lost with a node is repeated soon.
    public static final Map<String, String> SETTINGS = Map.of("transaction-check-interval", "5s");

    private static final int MORE = 50;
    private static final int QUEUES = 4;
    /// Enough for a message that fails once and loses an attempt with a dying node. Each further retry comes after a
    /// longer pause, in which the messages behind it wait if they are in order.
    private static final int MAX_RETRIES = 2;

    private final List<GrpcFlow> flows = List.of(
            new GrpcFlow(MessageKind.NORMAL, true),
            new GrpcFlow(MessageKind.NORMAL, false),
            new GrpcFlow(MessageKind.ORDERED, true),
            new GrpcFlow(MessageKind.DELAYED, false),
            new GrpcFlow(MessageKind.TRANSACTIONAL, true));
    private final GrpcClients clients;

    private GrpcTraffic(GrpcClients clients) {
        this.clients = clients;
    }

    /// Makes its topics and groups first.
    public static GrpcTraffic start(TestCluster cluster) throws Exception {
        var traffic = new GrpcTraffic(new GrpcClients(cluster.plan().grpcEndpoints(), true));
        for (var flow : traffic.flows) {
            cluster.createTopic(flow.topic(), QUEUES);
            var settings = JsonObject.builder()
                    .put("retryMaxTimes", MAX_RETRIES)
                    .put("consumeMessageOrderly", flow.isOrdered())
                    .build();
            Connections.admin(cluster.namesrv())
                    .createGroup(GroupConfig.named(flow.group()).with(settings));
        }
        for (var flow : traffic.flows) flow.start(traffic.clients);
        return traffic;
    }

    /// Until some more messages of each kind were sent and consumed.
    public void awaitMore() {
        flows.stream()
                .collect(Collectors.toMap(Function.identity(), GrpcFlow::progress))
                .forEach((flow, before) -> flow.awaitMoreThan(before, MORE));
    }

    /// Ends sending. No client noticed anything, and no message is missing.
    public void requireUndisturbed() throws InterruptedException {
        for (var flow : flows) flow.stopSending();
        SoftAssertions.assertSoftly(all -> {
            for (var flow : flows) all.check(() -> flow.requireUndisturbed(clients));
        });
    }

    @Override
    public void close() {
        flows.forEach(GrpcFlow::close);
        clients.close();
    }
}
