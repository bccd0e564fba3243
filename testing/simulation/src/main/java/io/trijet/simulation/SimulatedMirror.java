// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.mirror.DeadLetterCopier;
import io.trijet.mirror.Mirror;
import io.trijet.mirror.MirrorLink;
import io.trijet.mirror.MirrorSite;
import io.trijet.mirror.MirrorTimer;
import io.trijet.mirror.QueueStatus;
import io.trijet.mirror.SiteException;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.simulation.checker.MirrorHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.LinkQuality;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The machine of the mirror in one direction: runs the production `Mirror` and restarts it when it dies. Its links
/// have high latency, get cut, or delay a send until the mirror has given up on it.
final class SimulatedMirror {
    private static final long RESTART_NANOS = 1_500 * RunPlan.MILLI;
    private static final long HELD_NANOS = 6 * RunPlan.SECOND;

    private final MirroredSite source;
    private final MirroredSite destination;
    private final Tuning tuning;

    private final World world;
    private final RandomGenerator chance;
    private final VirtualClock clock;
    private final MirrorHistory history;
    private final Consumer<Violation> violated;
    private Mirror.Options options;
    private final NodeId machine;
    private final Map<SimulatedCluster, SimulatedClient> clients = new HashMap<>();
    private final List<String> notes = new ArrayList<>();
    private Optional<Incarnation> incarnation = Optional.empty();
    private Task task = Task.NOTHING;
    private boolean hasFaults = true;
    private int heldSends;
    private String lastMessage = "";

    private enum Task {
        NOTHING,
        RUN,
        ONCE,
        DEAD_LETTERS
    }

    SimulatedMirror(
            NodeId machine,
            MirroredSite source,
            MirroredSite destination,
            MirrorHistory history,
            Consumer<Violation> violated) {
        tuning = source.cluster().sizes().tuning(machine);
        this.machine = machine;
        this.source = source;
        this.destination = destination;
        this.history = history;
        this.violated = violated;
        world = source.cluster().world();
        chance = world.random("mirror " + machine);
        clock = new VirtualClock(world);
        long bytesPerSecond = chance.nextInt(8) == 0 ? 400_000 : 0;
        options = new Mirror.Options(
                "mirror", MirroredSite.TOPIC, "*", bytesPerSecond, Duration.ofMillis(300 + chance.nextInt(1_200)));
        // Create the clients first, because a new client resets the quality of its links.
        List.of(source, destination).forEach(this::client);
        var far = LinkQuality.PERFECT
                .withDelay(RunPlan.MILLI << chance.nextInt(6), RunPlan.MILLI)
                .withTail(0.01, RunPlan.SECOND);
        for (var member : destination.cluster().members())
            destination.cluster().network().quality(machine, member.id(), far);
        scheduleFault();
    }

    private SimulatedClient client(MirroredSite site) {
        return clients.computeIfAbsent(site.cluster(), cluster -> new SimulatedClient(cluster, machine));
    }

    /// Sets the options for processes that start after this call.
    void options(Mirror.Options others) {
        options = others;
    }

    MirroredSite source() {
        return source;
    }

    /// Returns the notes that the latest process has logged.
    List<String> notes() {
        return notes;
    }

    /// Runs the mirror until `stop` is called.
    void run() {
        begin(Task.RUN);
    }

    /// Runs the mirror with `--once`, retrying until it succeeds.
    void runOnce() {
        begin(Task.ONCE);
    }

    /// Runs the `DeadLetterCopier` instead of a mirror, retrying until it succeeds.
    void copyDeadLetters() {
        begin(Task.DEAD_LETTERS);
    }

    void stop() {
        begin(Task.NOTHING);
    }

    boolean isStopped() {
        return task == Task.NOTHING;
    }

    /// Returns true if none of the mirror's delayed sends is still in flight.
    boolean isQuiet() {
        return heldSends == 0;
    }

    void repair() {
        hasFaults = false;
    }

    /// Returns the mirror's most recent note or error.
    String lastMessage() {
        return lastMessage;
    }

    private void begin(Task next) {
        task = next;
        incarnation = Optional.empty();
        start();
    }

    private void start() {
        if (task == Task.NOTHING || incarnation.isPresent()) return;
        notes.clear();
        var process = new Incarnation();
        incarnation = Optional.of(process);
        var _ = work(process).whenComplete((_, failure) -> {
            if (failure == null) {
                stop();
                return;
            }
            lastMessage = ExceptionText.of(failure);
            if (!(failure.getCause() instanceof SiteException))
                violated.accept(new Violation("a mirror ended by itself", lastMessage));
            kill();
        });
    }

    private CompletableFuture<?> work(Incarnation process) {
        var from = process.site(source);
        var to = process.site(destination);
        if (task == Task.DEAD_LETTERS)
            return new DeadLetterCopier(from, to, Set.of(), process, process::note, tuning).run();
        long startedMillis = clock.wallMillis();
        var mirror = new Mirror(options, from, to, process, process, tuning);
        return (task == Task.ONCE ? mirror.runOnce() : mirror.run())
                .thenRun(() ->
                        history.add(new MirrorHistory.Finished(source.name(), startedMillis, clock.wallMillis())));
    }

    private void kill() {
        incarnation = Optional.empty();
        world.after(chance.nextLong(RESTART_NANOS), this::start);
    }

    private void scheduleFault() {
        world.after(chance.nextLong(8 * RunPlan.SECOND), () -> {
            if (!hasFaults) return;
            if (incarnation.isPresent() && chance.nextBoolean()) {
                source.cluster().situations().met(Situation.MIRROR_KILLED);
                kill();
            } else {
                cut(chance.nextBoolean() ? client(source) : client(destination));
            }
            scheduleFault();
        });
    }

    private void cut(SimulatedClient client) {
        var cluster = client.cluster();
        boolean isOneWay = chance.nextInt(3) == 0;
        for (var member : cluster.members()) {
            if (isOneWay) cluster.network().cutOneWay(member.id(), client.self());
            else cluster.network().cut(member.id(), client.self());
        }
        world.after(
                chance.nextLong(4 * RunPlan.SECOND),
                () -> cluster.members().forEach(member -> cluster.network().heal(member.id(), client.self())));
    }

    /// One mirror process. After it dies, none of its futures completes.
    private final class Incarnation implements MirrorTimer, Mirror.Listener {
        private boolean isAlive() {
            return incarnation.equals(Optional.of(this));
        }

        /// Returns this process's client for the site. All simulated clusters have the same addresses, so each
        /// site's name servers get distinct host names.
        MirrorSite site(MirroredSite site) {
            var resolved = new LinkedHashMap<Address, Address>();
            for (var member : site.cluster().members()) {
                var address = member.config().member(member.id()).broker();
                resolved.put(new Address(address.host() + "." + site.name(), address.port()), address);
            }
            return new MirrorSite(
                    List.copyOf(resolved.keySet()),
                    (to, call) -> ask(client(site), resolved.getOrDefault(to, to), call));
        }

        private CompletableFuture<Frame> ask(SimulatedClient client, Address to, MirrorLink.Call call) {
            var answer = new CompletableFuture<Frame>();
            if (!isAlive()) return answer;
            var member = client.cluster().at(to.toString()).orElseThrow();
            var request = new SimulatedClient.RequestSpec(call.code(), call.fields(), call.body(), call.timeoutNanos());
            Consumer<SimulatedClient.Reply> complete = reply -> {
                if (!isAlive()) return;
                if (reply instanceof SimulatedClient.Reply.Answered(var frame))
                    answer.complete(asReceived(call, frame));
                else
                    answer.completeExceptionally(
                            new SiteException(SiteException.Kind.UNREACHABLE, to + ": no response"));
            };
            boolean isSend =
                    call.code() == RequestCode.SEND_BATCH_MESSAGE || call.code() == RequestCode.SEND_MESSAGE_V2;
            if (isSend && hasFaults && chance.nextInt(40) == 0)
                holdBack(() -> client.request(member, request, _ -> heldSends--), complete);
            else client.request(member, request, complete);
            return answer;
        }

        /// Hides the support for edits in one seed of three, so that the mirror writes as to an earlier
        /// version.
        private Frame asReceived(MirrorLink.Call call, Frame frame) {
            if (call.code() != RequestCode.GET_BROKER_CLUSTER_INFO || world.seed() % 3 != 0) return frame;
            return frame.withFields(Fields.NONE);
        }

        /// Fails the send for the mirror but delivers it later, like a load balancer that closes the client's
        /// connection and still forwards buffered data.
        private void holdBack(Runnable send, Consumer<SimulatedClient.Reply> complete) {
            heldSends++;
            source.cluster().situations().met(Situation.MIRROR_SEND_HELD_BACK);
            world.after(RunPlan.MILLI, () -> complete.accept(new SimulatedClient.Reply.Lost()));
            world.after(chance.nextLong(HELD_NANOS), send);
        }

        @Override
        public CompletableFuture<Void> after(long nanos) {
            var over = new CompletableFuture<Void>();
            world.after(nanos, () -> {
                if (isAlive()) over.complete(null);
            });
            return over;
        }

        @Override
        public long nanos() {
            return clock.nanos();
        }

        @Override
        public long wallMillis() {
            return clock.wallMillis();
        }

        @Override
        public void note(String text) {
            lastMessage = text;
            notes.add(text);
            if (text.contains("does not store the queue mapping") && text.contains("max-key-values"))
                history.mappingRejected(source.name());
        }

        @Override
        public void report(long askedNanos, List<QueueStatus> queues) {
            long askedMillis = wallMillis() - (nanos() - askedNanos) / RunPlan.MILLI - 1;
            for (var queue : queues) {
                if (!queue.trouble().isEmpty()) lastMessage = queue.toString();
                history.add(new MirrorHistory.Reported(
                        source.name(),
                        new QueueId(queue.broker(), queue.topic(), queue.queue()),
                        askedMillis,
                        wallMillis(),
                        queue.waiting(),
                        queue.behindMillis()));
            }
        }
    }
}
