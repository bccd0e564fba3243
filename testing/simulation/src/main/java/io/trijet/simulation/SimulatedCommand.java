// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.backup.BackupRejectedException;
import io.trijet.broker.backup.LogThread;
import io.trijet.environment.Environment;
import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;

/// Runs a blocking command, such as `backup` or `restore`, as a process on a simulated machine. The world advances
/// while it waits, so it must be called from outside the world's events.
final class SimulatedCommand {
    private static final long TIMEOUT_NANOS = 3_600 * RunPlan.SECOND;

    /// The command's work.
    interface Work<T> {
        T run(Environment environment, LogThread thread) throws BackupRejectedException, IOException;
    }

    private SimulatedCommand() {}

    /// Schedules a kill or a power cut during one of the first `calls` disk calls of the machine's next process.
    static void scheduleCrash(SimulatedNode machine, int calls, RandomGenerator chance) {
        machine.disk()
                .faults()
                .crashAtCall(chance.nextInt(calls), chance.nextBoolean() ? machine::kill : machine::cutPower);
    }

    /// Runs the command and returns its result, or empty if the process died.
    static <T> Optional<T> run(World world, SimulatedNode machine, Work<T> work)
            throws BackupRejectedException, IOException {
        var environment = machine.start();
        LogThread.Waiting waiting = answer -> {
            world.runUntil(() -> answer.isDone() || !machine.isUp(), TIMEOUT_NANOS);
            if (!machine.isUp()) throw new CompletionException(new IOException("the process has ended"));
            assert answer.isDone() : "a command waits forever";
        };
        try (var thread = new LogThread(
                machine.lane("logs"), machine.clock(), machine.meter(), waiting, () -> {}, environment.tuning())) {
            return Optional.of(work.run(environment, thread));
        } catch (BackupRejectedException | IOException | RuntimeException | NodeDied e) {
            if (machine.isUp()) throw e;
            return Optional.empty();
        } finally {
            machine.disk().faults().clear();
            machine.kill();
        }
    }
}
