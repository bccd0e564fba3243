// SPDX-License-Identifier: Apache-2.0
package io.trijet.fuzz;

import io.trijet.fuzz.input.FuzzTarget;

/// The entry point that Jazzer calls repeatedly in a process of its own. A system property selects the target.
public final class Entry {
    static final String TARGET = "trijet.fuzz.target";

    private static final int WARMUP_SEED_COUNT = 3;
    private static final FuzzTarget READER = warm();

    private Entry() {}

    /// Loads the classes and lets Jazzer instrument them before attacks are timed.
    private static FuzzTarget warm() {
        var reader = Target.of(System.getProperty(TARGET, "")).orElseThrow().create();
        try {
            for (var seed : reader.seeds().stream().limit(WARMUP_SEED_COUNT).toList()) reader.attack(seed);
        } catch (Exception e) {
            throw new IllegalStateException("a well-formed input fails", e);
        }
        return reader;
    }

    /// Runs one input against the target. Jazzer requires this method name.
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        READER.attack(input);
    }
}
