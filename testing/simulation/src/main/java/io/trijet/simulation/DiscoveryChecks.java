// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import com.google.protobuf.MessageLite;
import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.health.HealthCheckResponse;
import io.trijet.grpc.reflection.ServerReflectionRequest;
import io.trijet.grpc.reflection.ServerReflectionResponse;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.QueryAssignmentResponse;
import java.util.List;

/// Checks the discovery calls of gRPC clients and probes: assignments, health checks and server reflection.
record DiscoveryChecks(ScenarioCluster stage, GrpcClient client) {
    private static final String SERVICE = "apache.rocketmq.v2.MessagingService";

    void run(String topic, String group) {
        checkAssignments(topic, group);
        var health = (HealthCheckResponse)
                firstResponse(HealthCheckRequest.newBuilder().setService(SERVICE));
        stage.expect("a node that serves is healthy", health.getStatus(), HealthCheckResponse.ServingStatus.SERVING);
        stage.expect("reflection finds the service", reflect(SERVICE).hasFileDescriptorResponse(), true);
        stage.expect("reflection reports an unknown symbol", reflect("Unknown").hasErrorResponse(), true);
    }

    private void checkAssignments(String topic, String group) {
        var request = QueryAssignmentRequest.newBuilder()
                .setTopic(GrpcConsumer.named(topic))
                .setGroup(GrpcConsumer.named(group));
        var assigned = ((QueryAssignmentResponse) firstResponse(request))
                .getAssignmentsList().stream()
                        .map(assignment ->
                                assignment.getMessageQueue().getBroker().getName());
        stage.expect(
                "a push consumer is assigned every broker name",
                assigned.sorted().toList(),
                stage.cluster.shards());
    }

    private ServerReflectionResponse reflect(String symbol) {
        return (ServerReflectionResponse)
                firstResponse(ServerReflectionRequest.newBuilder().setFileContainingSymbol(symbol));
    }

    private MessageLite firstResponse(com.google.protobuf.Message.Builder request) {
        return stage.result(then -> client.open(request.build(), new GrpcLine.Listener() {
            @Override
            public void received(MessageLite response) {
                then.accept(response);
            }

            @Override
            public void ended(List<? extends MessageLite> parts) {
                parts.forEach(then);
            }
        }));
    }
}
