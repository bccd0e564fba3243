// SPDX-License-Identifier: Apache-2.0
package io.trijet.fuzz;

import com.sun.management.ThreadMXBean;
import io.trijet.fuzz.input.FuzzTarget;
import java.lang.management.ManagementFactory;

/// Runs inputs against one target and checks their memory use: an input must not make its decoder allocate out of
/// proportion to its size.
public final class Attack {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    /// The maximum number of runs per input. In any one run, the JVM may also allocate to load, link or replace
    /// code.
    private static final int RUNS = 5;

    private final Target target;
    private final FuzzTarget reader;

    Attack(Target target) {
        this.target = target;
        this.reader = target.create();
    }

    /// Runs the input, and throws if the target fails or exceeds its allocation limit in all `RUNS` attempts.
    void run(byte[] input) throws Exception {
        long min = cost(input);
        for (int run = 1; run < RUNS && min > target.allowedBytes(input.length); run++) {
            min = Math.min(min, cost(input));
        }
        checkAllocation(target, input.length, min);
    }

    static void checkAllocation(Target target, int inputBytes, long spentBytes) {
        long allowed = target.allowedBytes(inputBytes);
        if (spentBytes > allowed)
            throw new IllegalStateException(
                    spentBytes + " bytes were allocated for an input of " + inputBytes + "; the limit is " + allowed);
    }

    private long cost(byte[] input) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        reader.attack(input.clone());
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
