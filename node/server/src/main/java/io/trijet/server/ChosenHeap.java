// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The heap that the launcher chose in a node's command line, which the node's watchdog may raise. Pure.
///
/// The launcher writes `-XX:MaxDirectMemorySize=… -Xmx…m -Dtrijet.heap.ceiling=…m`, and then the operator's options.
final class ChosenHeap {
    private static final String HEAP = "-Xmx";
    private static final String CEILING = "-Dtrijet.heap.ceiling=";

    private final List<String> command;
    private final int heapAt;

    private ChosenHeap(List<String> command, int heapAt) {
        this.command = command;
        this.heapAt = heapAt;
    }

    /// Finds the launcher's heap options in a command line; empty if the operator set the heap size.
    static Optional<ChosenHeap> in(List<String> command) {
        int at = command.size() - 2;
        while (at > 0 && !command.get(at).startsWith(HEAP)) at--;
        boolean isChosen = at > 0 && command.get(at + 1).startsWith(CEILING);
        return isChosen ? Optional.of(new ChosenHeap(command, at)) : Optional.empty();
    }

    /// Returns the command line with the heap raised to `neededMebibytes`, capped at the ceiling. Never shrinks the
    /// heap.
    List<String> raisedTo(long neededMebibytes) {
        long heap = Math.max(mebibytes(heapAt, HEAP), Math.min(neededMebibytes, mebibytes(heapAt + 1, CEILING)));
        var raised = new ArrayList<>(command);
        raised.set(heapAt - 1, "-XX:MaxDirectMemorySize=" + 2 * heap + "m");
        raised.set(heapAt, HEAP + heap + "m");
        return raised;
    }

    private long mebibytes(int at, String prefix) {
        var option = command.get(at);
        return Long.parseLong(option.substring(prefix.length(), option.length() - 1));
    }
}
