// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

/// A violated check, with all values needed to understand it.
public record Violation(String check, String what) {
    @Override
    public String toString() {
        return check + ": " + what;
    }
}
