// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Environment;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.NodeId;
import io.trijet.environment.ObjectStorage;
import io.trijet.environment.Tuning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A simulated machine with a disk, a clock and a network address, on which processes run one after another.
///
/// `start` begins a process and returns its `Environment`. `kill` ends it like kill -9, `cutPower` like a power cut. A
/// task that throws also ends the process and calls `whenFailed`; by default the exception propagates out of
/// `World.step`.
public final class SimulatedNode {
    private final World world;
    private final SimulatedNetwork network;
    private final NodeId id;
    private final SimulatedDisk disk;
    private final VirtualClock clock;
    private final RecordingMeter meter = new RecordingMeter();
    private final SortedMap<String, SimulatedLane> lanes = new TreeMap<>();
    private final List<SimulatedLoop> loops = new ArrayList<>();
    private final List<Consumer<Boolean>> whenEnded = new ArrayList<>();
    private Optional<Environment> environment = Optional.empty();
    private Consumer<Throwable> whenFailed = SimulatedNode::rethrow;
    private LongConsumer whenHung = _ -> {};
    private int laneCapacity = SimulatedLane.DEFAULT_CAPACITY;
    private Optional<ObjectStorage> archive = Optional.empty();
    private int loopCount = 1;
    private long stepNanos;
    private long heapBytes = MemoryBudget.DEFAULT_HEAP_BYTES;
    private Tuning tuning = Tuning.STANDARD;
    private int processes;
    private boolean isPaused;

    public SimulatedNode(World world, SimulatedNetwork network, NodeId id) {
        this(world, network, id, new VirtualClock(world));
    }

    public SimulatedNode(World world, SimulatedNetwork network, NodeId id, VirtualClock clock) {
        this.world = world;
        this.network = network;
        this.id = id;
        this.clock = clock;
        disk = new SimulatedDisk(world, id.name());
        disk.whenHung(until -> whenHung.accept(until));
    }

    /// Starts a process: new event loops for its lanes, on the existing disk.
    public Environment start() {
        if (isUp()) throw new IllegalStateException(id + " already runs");
        processes++;
        loops.clear();
        while (loops.size() < loopCount) loops.add(new SimulatedLoop(world, clock));
        stepTakes(stepNanos);
        disk.revive();
        var begun = new Environment(
                clock,
                this::lane,
                disk,
                network.join(id),
                world.random(id + " process " + processes),
                meter,
                archive,
                new MemoryBudget(heapBytes),
                tuning);
        environment = Optional.of(begun);
        return begun;
    }

    /// Kills the process: the page cache stays, and peers see their connections reset.
    public void kill() {
        if (!isUp()) return;
        end(false);
        disk.kill();
    }

    /// Closes the connections to peers while the process keeps running, as at the start of a graceful shutdown.
    public void hangUp() {
        network.leave(id, false);
    }

    /// Cuts the machine's power. Peers are not notified, and data that was not fsynced may be lost.
    public void cutPower() {
        if (!isUp()) {
            disk.losePower();
            return;
        }
        end(true);
        disk.losePower();
    }

    /// Pauses the process (SIGSTOP). Tasks and messages queue up meanwhile.
    public void pause() {
        if (!isUp() || isPaused) return;
        isPaused = true;
        loops.forEach(SimulatedLoop::pause);
        network.pause(id);
    }

    public void resume() {
        if (!isPaused) return;
        isPaused = false;
        network.resume(id);
        loops.forEach(SimulatedLoop::resume);
    }

    /// Sets the number of event loops of the next process. Lanes are assigned to them in turn.
    public void loops(int count) {
        loopCount = count;
    }

    /// Sets the heap from which the next process derives its memory budget.
    public void heap(long bytes) {
        heapBytes = bytes;
    }

    /// Sets the tuning of the next process.
    public void tuning(Tuning next) {
        tuning = next;
    }

    /// Sets the processor time of each step of long work, such as indexing, in this process and later ones. The
    /// default is zero.
    public void stepTakes(long nanos) {
        stepNanos = nanos;
        loops.forEach(loop -> loop.stepTakes(nanos));
    }

    /// Blocks one event loop, chosen by `number`, until `untilNanos`.
    public void stallLoop(int number, long untilNanos) {
        if (isUp()) loops.get(Math.floorMod(number, loops.size())).stallUntil(untilNanos);
    }

    /// Returns whether any event loop is still stalled or busy.
    public boolean isStalled() {
        return isUp() && loops.stream().anyMatch(loop -> loop.busyUntilNanos() > world.nanos());
    }

    /// Registers a callback that is called when a disk call hangs, with the time at which the hang ends.
    public void whenHung(LongConsumer changed) {
        whenHung = changed;
    }

    /// Sets the object storage that later processes on this machine use.
    public void archive(ObjectStorage storage) {
        archive = Optional.of(storage);
    }

    public void whenFailed(Consumer<Throwable> changed) {
        whenFailed = changed;
    }

    /// Sets how many tasks a lane of the next process accepts before `offer` rejects them.
    public void laneCapacity(int tasks) {
        laneCapacity = tasks;
    }

    public NodeId id() {
        return id;
    }

    public boolean isUp() {
        return environment.isPresent();
    }

    public boolean isPaused() {
        return isPaused;
    }

    /// Returns the number of processes started on this machine.
    public int processes() {
        return processes;
    }

    /// Returns the running process's environment.
    public Environment environment() {
        return environment.orElseThrow(() -> new IllegalStateException(id + " is down"));
    }

    public SimulatedDisk disk() {
        return disk;
    }

    public VirtualClock clock() {
        return clock;
    }

    public RecordingMeter meter() {
        return meter;
    }

    /// Returns the running process's lane with this name, creating it if needed.
    public SimulatedLane lane(String name) {
        if (!isUp()) throw new IllegalStateException(id + " is down");
        var known = lanes.get(name);
        if (known != null) return known;
        var loop = loops.get(lanes.size() % loops.size());
        return lanes.computeIfAbsent(name, _ -> new SimulatedLane(loop, clock, laneCapacity, this::failed));
    }

    /// Registers a callback for the end of the running process. Its argument is true if the machine lost power.
    void onEnd(Consumer<Boolean> silently) {
        if (!isUp()) throw new IllegalStateException(id + " is down");
        whenEnded.add(silently);
    }

    private void failed(Throwable failure) {
        kill();
        whenFailed.accept(failure);
    }

    private void end(boolean silently) {
        environment = Optional.empty();
        isPaused = false;
        lanes.values().forEach(SimulatedLane::end);
        lanes.clear();
        network.leave(id, silently);
        var ends = List.copyOf(whenEnded);
        whenEnded.clear();
        for (var end : ends) end.accept(silently);
    }

    private static void rethrow(Throwable failure) {
        if (failure instanceof Error error) throw error;
        if (failure instanceof RuntimeException exception) throw exception;
        throw new AssertionError("a task threw", failure);
    }
}
