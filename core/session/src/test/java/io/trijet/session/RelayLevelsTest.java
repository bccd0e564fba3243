// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.GROUP;
import static io.trijet.session.TestClient.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.TransactionLimits;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.Publishing;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.replication.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Version 5 clients on different nodes, before and after an upgrade is finished.
final class RelayLevelsTest {
    private static SimulatedGrpcCluster clusterAt(int level) throws IOException {
        var limits = new TransactionLimits(Duration.ofSeconds(2), Duration.ofSeconds(1), 15);
        var cluster = new SimulatedGrpcCluster(List.of(BROKER), level, settings -> settings.with(limits));
        cluster.pass(Duration.ofSeconds(5));
        cluster.createTopic(TOPIC, 1, "");
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.ACCOUNTS - 1, FeatureLevel.ACCOUNTS})
    void a_restarted_producer_is_asked_beside_those_of_other_services(int level) throws IOException {
        var cluster = clusterAt(level);
        var gone = new TestClient(cluster, 0, "gone");
        for (int i = 0; i < 3; i++) gone.send(TOPIC, system -> system.setMessageType(MessageType.TRANSACTION));
        var settings =
                Settings.newBuilder().setPublishing(Publishing.newBuilder().addTopics(named(TOPIC)));
        var streams = IntStream.range(0, 3)
                .mapToObj(node -> new TestClient(cluster, node, "p" + node).stream(settings))
                .toList();

        cluster.pass(Duration.ofSeconds(12));

        for (var stream : streams)
            assertThat(stream.received(TelemetryCommand.class).stream()
                            .filter(TelemetryCommand::hasRecoverOrphanedTransactionCommand)
                            .map(command -> command.getRecoverOrphanedTransactionCommand()
                                    .getTransactionId())
                            .distinct())
                    .hasSize(3);
    }

    @Test
    void before_the_upgrade_is_finished_tools_can_query_consumers_but_not_list_transactions() throws IOException {
        var cluster = clusterAt(FeatureLevel.ACCOUNTS - 1);
        new TestClient(cluster, 1, "client").stream(TestClient.subscriber(ClientType.PUSH_CONSUMER, TOPIC));
        cluster.pass(Duration.ofSeconds(2));

        var consumer = Fields.of("consumerGroup", GROUP, "clientId", "client");
        assertThat(cluster.ask(0, RequestCode.GET_CONSUMER_RUNNING_INFO, consumer, Response.NO_BODY)
                        .code())
                .isZero();
        assertThat(cluster.begin(0, RequestCode.LIST_TRANSACTIONS, Fields.of("index", "0"), Response.NO_BODY)
                        .get()
                        .remark())
                .contains("upgrade --finish");
    }
}
