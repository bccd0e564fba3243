// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// The addresses that three nodes advertise to gRPC clients, before and after an upgrade is finished.
final class GrpcAddressesTest {
    private static final String NAMESPACE = "trijet.grpc-address";

    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster(
            List.of(SimulatedGrpcCluster.BROKER), FeatureLevel.SESSIONS - 1, UnaryOperator.identity());

    GrpcAddressesTest() throws IOException {
        cluster.pass(Duration.ofSeconds(8));
    }

    private static Address address(int node) {
        return new Address("10.0.0." + node, 8081);
    }

    private List<Address> advertised() {
        return cluster.node(1).broker().parts().routes().grpc().all();
    }

    private Frame askAsClient(int code, Fields fields) {
        return cluster.ask(1, code, fields, Response.NO_BODY);
    }

    /// As a node of an earlier version does.
    private void store(String node, String value) {
        var outcomes = new ArrayList<Optional<Frame>>();
        cluster.node(0)
                .broker()
                .requests()
                .send(
                        SimulatedGrpcCluster.BROKER,
                        RequestCode.PUT_KV_CONFIG,
                        entry(NAMESPACE, node, value),
                        Response.NO_BODY,
                        address(9),
                        outcomes::add);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(outcomes.getFirst().orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);
    }

    private static Fields entry(String namespace, String node, String value) {
        return Fields.of("namespace", namespace, "key", node, "value", value);
    }

    @Test
    void routes_name_this_node_first_and_then_only_current_members() {
        store("n7", "10.0.0.7:8081");

        assertThat(advertised()).containsExactly(address(1), address(0), address(2));
    }

    @Test
    void after_the_upgrade_members_report_their_addresses_and_the_key_values_are_gone() {
        cluster.node(0).broker().finishUpgrade(_ -> {});
        cluster.pass(Duration.ofSeconds(3));
        cluster.node(2).broker().parts().routes().grpc().listensAt(address(9));
        cluster.pass(Duration.ofSeconds(3));

        assertThat(advertised()).containsExactly(address(1), address(0), address(9));
        assertThat(askAsClient(RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", NAMESPACE))
                        .code())
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void a_node_that_restarts_without_its_port_leaves_the_routes_after_a_while() {
        cluster.node(0).broker().finishUpgrade(_ -> {});
        cluster.pass(Duration.ofSeconds(15));
        cluster.restart(2, false);

        cluster.pass(Duration.ofSeconds(5));
        assertThat(advertised()).containsExactly(address(1), address(0), address(2));
        cluster.pass(Duration.ofSeconds(10));
        assertThat(advertised()).containsExactly(address(1), address(0));
    }

    @Test
    void an_entry_that_is_no_address_is_skipped_and_deleted() {
        store("n3", "none");

        assertThat(advertised()).hasSize(3);
        assertThat(askAsClient(RequestCode.GET_KV_CONFIG, entry(NAMESPACE, "n3", ""))
                        .code())
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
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
