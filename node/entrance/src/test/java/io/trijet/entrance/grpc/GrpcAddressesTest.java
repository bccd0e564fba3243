// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.request.InternalConnection;
import io.trijet.shard.route.RequestRouter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The addresses that three nodes advertise to gRPC clients, and the key values in which they keep them.
final class GrpcAddressesTest {
    private static final String NAMESPACE = "trijet.grpc-address";

    private final SimulatedGrpcCluster cluster;
    private final EmbeddedChannel timer = new EmbeddedChannel();
    private final List<GrpcAddresses> nodes = new ArrayList<>();

    GrpcAddressesTest() throws IOException {
        cluster = new SimulatedGrpcCluster();
    }

    @BeforeEach
    void begin() {
        timer.freezeTime();
        for (int i = 0; i < 3; i++)
            nodes.add(GrpcAddresses.begin(
                    cluster.port(i).broker().requests(),
                    SimulatedGrpcCluster.BROKER,
                    "n" + i,
                    address(i),
                    timer.eventLoop()));
        lookThreeTimes();
    }

    private void lookThreeTimes() {
        for (int i = 0; i < 3; i++) {
            timer.advanceTimeBy(2, TimeUnit.SECONDS);
            timer.runPendingTasks();
            cluster.pass(Duration.ofSeconds(1));
        }
    }

    private static Address address(int node) {
        return new Address("10.0.0." + node, 8081);
    }

    private List<Address> advertised(String... members) {
        return nodes.get(1).of(Stream.of(members).map(NodeId::new).toList());
    }

    private Frame askAsClient(int code, Fields fields) {
        var answers = new ArrayList<Optional<Frame>>();
        var client = new InternalConnection(address(9), Limits.DEFAULT, answers::add);
        cluster.port(1).broker().handle(RequestRouter.question(code, fields, Response.NO_BODY), client);
        cluster.pass(Duration.ofSeconds(1));
        return answers.getFirst().orElseThrow();
    }

    private static Fields entry(String namespace, String node, String value) {
        return Fields.of("namespace", namespace, "key", node, "value", value);
    }

    @Test
    void routes_name_this_node_first_and_then_only_current_members() {
        assertThat(advertised("n0", "n1", "n2")).containsExactly(address(1), address(0), address(2));
        assertThat(advertised("n0", "n1")).containsExactly(address(1), address(0));
    }

    @Test
    void an_entry_that_is_no_address_is_skipped_and_deleted() {
        var bad = entry(NAMESPACE, "n3", "none");
        var outcomes = new ArrayList<Optional<Frame>>();
        cluster.port(0)
                .broker()
                .requests()
                .ask(
                        SimulatedGrpcCluster.BROKER,
                        RequestCode.PUT_KV_CONFIG,
                        bad,
                        Response.NO_BODY,
                        address(9),
                        outcomes::add);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(outcomes.getFirst().orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);

        lookThreeTimes();
        assertThat(advertised("n0", "n1", "n2", "n3")).hasSize(3);
        assertThat(askAsClient(RequestCode.GET_KV_CONFIG, bad).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void clients_may_read_the_namespaces_of_the_nodes_and_not_change_them() {
        for (int code : new int[] {RequestCode.PUT_KV_CONFIG, RequestCode.DELETE_KV_CONFIG}) {
            assertThat(askAsClient(code, entry(NAMESPACE, "n0", "none")).code()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(askAsClient(code, entry("trijet.request-mode", "g T", "POP"))
                            .code())
                    .isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(askAsClient(code, entry("trijet", "n0", "none")).code()).isEqualTo(ResponseCode.SUCCESS);
        }
        assertThat(askAsClient(RequestCode.GET_KV_CONFIG, entry(NAMESPACE, "n0", ""))
                        .fields()
                        .get("value"))
                .isEqualTo("10.0.0.0:8081");
    }
}
