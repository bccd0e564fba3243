// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Message;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Retention deletes a message while the listeners of ordered version 5 consumers work on it. However a listener then
/// ends, its consumer must be able to go on with the next message. Needs a short retention.
final class ExpiryDrill implements Drill {
    private static final String TOPIC = "perishable";

    /// How a consumer ends its work on the message. It repeats the call until that has a final result.
    private enum Ending {
        ACKNOWLEDGE,
        FAIL,
        DEAD_LETTER;

        String group() {
            return "slow-" + name().toLowerCase(Locale.ROOT);
        }

        GroupConfig config() {
            return GroupConfig.named(group())
                    .with(JsonObject.builder()
                            .put("consumeMessageOrderly", true)
                            .build());
        }
    }

    private record Worker(Ending ending, GrpcConsumer consumer, List<Message> received) {
        boolean hasReceived(String id) {
            return received.stream()
                    .anyMatch(message ->
                            message.getSystemProperties().getMessageId().equals(id));
        }
    }

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final LogExpiry log;
    private final QueueId queue;
    private int endedCount;

    ExpiryDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "perisher");
        log = new LogExpiry(stage, client);
        queue = new QueueId(stage.any(stage.cluster.shards()), TOPIC, 0);
        var caller = new SimulatedClient(stage.cluster, new NodeId("setup"));
        var setup = new TopicSetup(
                caller, List.of(TOPIC), "", 1, Stream.of(Ending.values()).map(Ending::config));
        setup.start();
        stage.await("the ordered groups are created", setup::isDone);
    }

    @Override
    public void run() {
        var workers = Stream.of(Ending.values()).map(this::start).toList();
        stage.await("the ordered consumers start", () -> workers.stream().allMatch(each -> each.consumer.hasStarted()));
        deliver("expiring", workers);
        log.expire(queue.broker());
        workers.forEach(this::end);
        stage.await("the work on an expired message ends", () -> endedCount >= workers.size());
        deliver("next", workers);
        for (var worker : workers) worker.consumer.acknowledge(List.of(worker.received.getLast()), _ -> {});
        stage.pass(500);
        workers.forEach(worker -> worker.consumer.client.kill());
    }

    private Worker start(Ending ending) {
        var user = Optional.of(SimulatedUsers.ADMIN).filter(_ -> stage.has(Fault.USERS));
        var grpc = new GrpcClient(stage.cluster, new NodeId("slow"), ending.group(), user);
        var source = new GrpcConsumer.Source(ending.group(), TOPIC, true);
        var received = new ArrayList<Message>();
        var consumer = new GrpcConsumer(
                grpc, source, (_, messages) -> received.addAll(messages), stage.reporter("version 5 clients"));
        return new Worker(ending, consumer.start(), received);
    }

    private void deliver(String id, List<Worker> workers) {
        client.send(queue, id);
        for (var worker : workers) stage.await(worker.ending.group() + " receives " + id, () -> worker.hasReceived(id));
    }

    private void end(Worker worker) {
        var message = worker.received.getLast();
        switch (worker.ending) {
            case ACKNOWLEDGE ->
                worker.consumer.acknowledge(
                        List.of(message), accepted -> endedCount += accepted.size(), _ -> endedCount++);
            case FAIL -> worker.consumer.fail(message, 1_000, () -> endedCount++);
            case DEAD_LETTER -> worker.consumer.deadLetter(message, () -> endedCount++);
        }
    }

    @Override
    public void recheck() {
        stage.require(
                "an expired message stays deleted",
                !BlockingClient.ids(client.read(queue)).contains("expiring"),
                "it in " + queue);
    }
}
