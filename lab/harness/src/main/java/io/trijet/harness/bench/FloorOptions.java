// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import java.util.List;

/// The variant of the floor program.
///
/// - `logs`: the number of replicated logs.
/// - `isOfficial`: the official client sends the load, instead of a plain stream of bodies.
/// - `roundMillis`: the minimum time between the starts of two rounds of write and fsync.
record FloorOptions(int logs, boolean isOfficial, int roundMillis) {
    static FloorOptions plain(int logs) {
        return new FloorOptions(logs, false, 0);
    }

    static FloorOptions ofArguments(List<String> words) {
        return new FloorOptions(
                Integer.parseInt(words.get(0)), Boolean.parseBoolean(words.get(1)), Integer.parseInt(words.get(2)));
    }

    String describe() {
        var text = logs == 1 ? "floor" : "floor with " + logs + " logs";
        return roundMillis == 0 ? text : text + ", at least " + roundMillis + " ms between fsyncs";
    }

    List<String> arguments() {
        return List.of(Integer.toString(logs), Boolean.toString(isOfficial), Integer.toString(roundMillis));
    }
}
