// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.function.Consumer;

/// A check of one property of a whole run.
@FunctionalInterface
public interface Check {
    void check(RunEvidence evidence, Consumer<String> violated);
}
