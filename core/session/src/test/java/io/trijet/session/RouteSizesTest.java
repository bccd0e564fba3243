// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.QueryAssignmentResponse;
import io.trijet.grpc.wire.QueryRouteRequest;
import io.trijet.grpc.wire.QueryRouteResponse;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The parts of a request that a route repeats, or that the cache of routes keeps.
final class RouteSizesTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final TestClient client =
            new TestClient(cluster, 1, Map.of("x-mq-client-id", "client", "x-mq-language", "RUST"));

    RouteSizesTest() throws IOException {}

    @Test
    void a_retry_topic_with_an_invalid_name_has_no_route() {
        assertThat(assignment("%RETRY%future")).isEqualTo(Code.OK);
        assertThat(assignment("%RETRY%" + "x".repeat(1 << 20))).isEqualTo(Code.TOPIC_NOT_FOUND);
    }

    @Test
    void a_huge_endpoint_is_not_repeated_for_each_queue() {
        cluster.createTopic("wide", 1024, "");

        assertThat(route("x".repeat(253))).isEqualTo(Code.OK);
        assertThat(route("x".repeat(1 << 20))).isEqualTo(Code.BAD_REQUEST);
    }

    private Code assignment(String topic) {
        var request = QueryAssignmentRequest.newBuilder().setTopic(TestClient.named(topic));
        return client.call(request.build(), QueryAssignmentResponse.class)
                .getStatus()
                .getCode();
    }

    private Code route(String host) {
        var request = QueryRouteRequest.newBuilder().setTopic(TestClient.named("wide"));
        request.getEndpointsBuilder().addAddressesBuilder().setHost(host).setPort(8081);
        return client.call(request.build(), QueryRouteResponse.class)
                .getStatus()
                .getCode();
    }
}
