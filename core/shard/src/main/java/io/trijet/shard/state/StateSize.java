// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tuning;
import java.lang.foreign.MemorySegment;
import java.util.regex.Pattern;

/// The size of a node's replicated state, as in `BrokerState.bytes` and `heldBytes`, and the heap that it needs.
public record StateSize(long bytes, long heldBytes) {
    public static final StateSize NONE = new StateSize(0, 0);

    /// State that was admitted for a larger heap, or without a budget, may be far beyond its share. Up to this part of
    /// the heap a node still runs, so that consumers and operators can make the state smaller.
    private static final int LOADED_PERCENT = 75;

    /// A checkpoint is measured in parts of this size. Each counts the name of one group and one topic again.
    private static final long MEASURED_BYTES = 1 << 20;

    private static final Pattern ADVISED = Pattern.compile("TRIJET_NODE_HEAP=([0-9]{1,9})m");

    /// Measures the state in a checkpoint without holding it.
    public static StateSize of(MemorySegment checkpoint) {
        StateSize[] sum = {NONE};
        var reader = new SnapshotReader(checkpoint, Tuning.STANDARD, state -> {
            if (state.heldBytes() < MEASURED_BYTES) return state;
            sum[0] = sum[0].plus(of(state));
            return new BrokerState();
        });
        var rest = reader.readAll().state();
        return sum[0].plus(of(rest));
    }

    private static StateSize of(BrokerState state) {
        return new StateSize(state.bytes(), state.heldBytes());
    }

    public StateSize plus(StateSize other) {
        return new StateSize(bytes + other.bytes, heldBytes + other.heldBytes);
    }

    public boolean canBeLoaded(long heapBytes) {
        return heldBytes <= heapBytes / 100 * LOADED_PERCENT;
    }

    /// The value of `-Xmx` in MiB with which a node admits so much state, and a little more.
    public static long heapMebibytes(long stateBytes) {
        long withReserve = stateBytes + stateBytes / (StateAdmission.RESERVE_FRACTION - 2);
        return optionMebibytes(MemoryShare.STATE.heapBytesFor(withReserve));
    }

    /// The value of `-Xmx` in MiB for so much usable heap: the serial collector keeps a thirtieth for itself.
    public static long optionMebibytes(long heapBytes) {
        return Math.ceilDiv(heapBytes + heapBytes / 29, 1L << 20);
    }

    /// For the operator of a node whose heap is too small.
    public String advice() {
        return "this node's heap is too small for its " + Math.ceilDiv(bytes, 1L << 20)
                + " MiB of replicated state: start it with TRIJET_NODE_HEAP=" + heapMebibytes(bytes) + "m";
    }

    /// The heap in a text that has an `advice`; 0 for any other.
    public static long advisedMebibytes(String text) {
        var found = ADVISED.matcher(text);
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }
}
