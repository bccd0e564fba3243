// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.protocol.access.Credentials;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Version 5 clients that have no access to the applications' topics and groups, and keep trying: one without a user,
/// one with a wrong secret, and one whose user has other permissions. None of their calls may succeed.
final class UnauthorizedGrpcClients {
    private UnauthorizedGrpcClients() {}

    static List<GrpcClient> start(SimulatedCluster cluster, NodeId machine, Consumer<String> violated) {
        var guessed = new Credentials(SimulatedUsers.WORKER.user(), "guessed");
        var strangers = Stream.of(
                        Optional.<Credentials>empty(), Optional.of(guessed), Optional.of(SimulatedUsers.GUEST))
                .map(user -> new GrpcClient(cluster, machine, "v5-push@" + machine, user))
                .toList();
        strangers.forEach(stranger -> attempt(stranger, violated));
        return strangers;
    }

    private static void attempt(GrpcClient stranger, Consumer<String> violated) {
        var topic = GrpcConsumer.named(SimulatedGrpcLoad.TOPIC);
        var group = GrpcConsumer.named("v5-push");
        var requests = List.of(
                GrpcConsumer.request(
                                new GrpcConsumer.Source(group.getName(), SimulatedGrpcLoad.TOPIC, true),
                                SimulatedCluster.SHARD)
                        .build(),
                SendMessageRequest.newBuilder()
                        .addMessages(GrpcProducer.message(SimulatedGrpcLoad.TOPIC, "stranger", _ -> {}))
                        .build(),
                QueryAssignmentRequest.newBuilder()
                        .setTopic(topic)
                        .setGroup(group)
                        .build(),
                NotifyClientTerminationRequest.newBuilder().setGroup(group).build());
        var request = requests.get(stranger.chance.nextInt(requests.size()));
        stranger.call(request, answer -> {
            if (answer.is(Code.UNAUTHORIZED)) stranger.cluster.situations().met(Situation.VERSION_5_DENIED);
            if (answer.is(Code.OK) || answer.is(Code.MESSAGE_NOT_FOUND))
                violated.accept("an unauthorized client was served "
                        + request.getClass().getSimpleName());
            stranger.after(stranger.chance.nextLong(4 * RunPlan.SECOND), () -> attempt(stranger, violated));
        });
    }
}
