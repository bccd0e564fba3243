// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.relay;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// One direction between two members, and the fault currently applied to its bytes. Any thread may set the fault; the
/// relay's pumps pass their bytes through it.
public final class Flow {
    private static final int PERCENT = 100;
    private static final long POLL_MILLIS = 100;

    private final RandomGenerator random;
    private final AtomicLong touched = new AtomicLong();
    private Setting setting = Setting.UNTOUCHED;

    /// The network fault for one direction of a link: a partition, a delay, or random disconnects. `lossPercent` is
    /// the chance that forwarding a chunk (at most `Relay.PIECE_BYTES`) breaks the connection.
    public record Setting(boolean isCut, int delayMillis, int lossPercent) {
        public static final Setting UNTOUCHED = new Setting(false, 0, 0);
        /// A partition: all bytes are held back, and delivered when it is healed.
        public static final Setting CUT = new Setting(true, 0, 0);

        public static Setting late(int millis) {
            return new Setting(false, millis, 0);
        }

        public static Setting lossy(int percent) {
            return new Setting(false, 0, percent);
        }

        /// Combines two settings, taking the worse value of each field.
        public Setting and(Setting other) {
            return new Setting(
                    isCut || other.isCut,
                    Math.max(delayMillis, other.delayMillis),
                    Math.max(lossPercent, other.lossPercent));
        }
    }

    Flow(RandomGenerator random) {
        this.random = random;
    }

    synchronized void set(Setting wanted) {
        setting = wanted;
        notifyAll();
    }

    synchronized Setting setting() {
        return setting;
    }

    /// Returns the number of network chunks that have been subjected to an injected fault.
    long touched() {
        return touched.get();
    }

    /// Blocks until the next chunk may be forwarded. Throws if the fault breaks the connection, or if it is closed
    /// meanwhile.
    void pass(BooleanSupplier isOpen) throws IOException, InterruptedException {
        var now = setting();
        if (now.equals(Setting.UNTOUCHED)) return;
        touched.incrementAndGet();
        if (now.lossPercent() > 0 && random.nextInt(PERCENT) < now.lossPercent()) {
            throw new IOException("connection broken by an injected fault");
        }
        if (now.delayMillis() > 0) TimeUnit.MILLISECONDS.sleep(now.delayMillis());
        awaitHealed(isOpen);
    }

    private synchronized void awaitHealed(BooleanSupplier isOpen) throws IOException, InterruptedException {
        while (setting.isCut()) {
            if (!isOpen.getAsBoolean()) throw new IOException("closed during a partition");
            TimeUnit.MILLISECONDS.timedWait(this, POLL_MILLIS);
        }
    }
}
