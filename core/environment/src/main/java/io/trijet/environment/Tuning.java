// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// The value of each `Tunable` in one process. Values never change while the process runs. Thread-safe.
public interface Tuning {
    /// The values that servers and commands use.
    Tuning STANDARD = Tunable::standard;

    int get(Tunable tunable);
}
