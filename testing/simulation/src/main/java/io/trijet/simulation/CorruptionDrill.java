// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The leader's record of a message is corrupted while the listeners of every `RemotingLibrary` work on it, and they
/// then fail it. Each must get the message again. Needs other replicas, from which the record is repaired.
final class CorruptionDrill implements Drill {
    private static final String TOPIC = "fragile";
    private static final String ID = "fragile-message";
    private static final long WORK_MILLIS = 1_500;

    /// A listener that fails its first call.
    private static final class FailsOnce implements ListenerCalls.Listener {
        private int callCount;

        @Override
        public long workMillis() {
            return WORK_MILLIS;
        }

        @Override
        public boolean consume(StoredMessage message) {
            return ++callCount > 1;
        }
    }

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private final PolledRoutes routes;
    private final Map<RemotingLibrary, FailsOnce> listeners = new TreeMap<>();

    CorruptionDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "breaker");
        queue = stage.createQueue(TOPIC, ClientRequests.KEPT);
        routes = new PolledRoutes(stage.cluster, new NodeId("libraries"), TOPIC, RunPlan.SECOND);
        for (var library : RemotingLibrary.values())
            stage.create(Names.retryTopic(group(library)), ClientRequests.KEPT, group(library));
    }

    private static String group(RemotingLibrary library) {
        return "careful-" + library.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void run() {
        routes.start();
        stage.<Boolean>result(then -> routes.refresh(() -> then.accept(true)));
        var processes = Stream.of(RemotingLibrary.values()).map(this::start).toList();
        stage.await(
                "consumers of every library start", () -> processes.stream().allMatch(ConsumerProcess::isConsuming));
        stage.pass(2_000);
        client.send(queue, ID);
        stage.pass(WORK_MILLIS - 100);
        corrupt(stage.leader(queue.broker()));
        listeners.forEach((library, listener) -> stage.await(
                library + " gets a failed message again although it was corrupt", () -> listener.callCount > 1));
        stage.await("the corrupt record is repaired", new Convergence(stage.cluster).isScrubbed());
        processes.forEach(ConsumerProcess::kill);
        routes.stop();
        stage.awaitHealthy();
    }

    private ConsumerProcess start(RemotingLibrary library) {
        var listener = new FailsOnce();
        listeners.put(library, listener);
        var settings = new ConsumerSettings(
                new TreeMap<>(Map.of(TOPIC, 1)),
                false,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                0,
                false,
                MessageFilter.ALL,
                Optional.of(listener));
        var checks = new GroupChecks(stage.world, group(library), false, stage::report);
        var process = new RemotingConsumerProcess(
                new RemotingInstance(stage.cluster, routes, group(library), library), checks, settings);
        process.start();
        return process;
    }

    /// Flips a bit of the message's body, in the log or in a kept file.
    private void corrupt(SimulatedMember member) {
        for (var directory : member.machine().disk().tree())
            for (var name : directory.names()) {
                int at = new String(directory.bytes(name), StandardCharsets.ISO_8859_1).indexOf(ID + "|");
                if (at >= 0) directory.rot(name, at, stage.chance.nextInt(Byte.SIZE));
            }
    }

    @Override
    public void recheck() {
        stage.expect("a repaired message is readable", BlockingClient.ids(client.read(queue)), List.of(ID));
    }
}
