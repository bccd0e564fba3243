// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tuning;
import java.lang.foreign.MemorySegment;
import java.util.regex.Pattern;

/// The size of a node's replicated state, as in `BrokerState.bytes` and `heldBytes`, and the heap that it needs.
public record StateSize(long bytes, long heldBytes) {
    public static final StateSize NONE = new StateSize(0, 0);

    /// The percentage of the heap that replicated state may fill before the node stops. It is far above the normal
    /// memory limit, because existing state may date from a larger heap or from a time without a limit. The node
    /// must then still run, so that consumers and operators can shrink the state.
    private static final int LOADED_PERCENT = 75;

    /// The amount of state that is loaded at a time to measure a checkpoint. Measuring in chunks overestimates
    /// slightly, because a group name and a topic name are counted twice at each chunk boundary.
    private static final long MEASURED_BYTES = 1 << 20;

    private static final Pattern ADVISED = Pattern.compile("TRIJET_NODE_HEAP=([0-9]{1,9})m");

    /// Measures the state in a checkpoint without loading all of it into memory.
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

    /// Returns the `-Xmx` value in MiB that a node needs for `stateBytes` of replicated state, plus some headroom.
    public static long heapMebibytes(long stateBytes) {
        long withReserve = stateBytes + stateBytes / (StateAdmission.RESERVE_FRACTION - 2);
        return optionMebibytes(MemoryShare.STATE.heapBytesFor(withReserve));
    }

    /// Returns the `-Xmx` value in MiB that yields `heapBytes` of usable heap; the serial collector reserves a
    /// thirtieth.
    public static long optionMebibytes(long heapBytes) {
        return Math.ceilDiv(heapBytes + heapBytes / 29, 1L << 20);
    }

    /// Returns the message that recommends a heap size to the operator of a node whose heap is too small.
    public String advice() {
        return "this node's heap is too small for its " + Math.ceilDiv(bytes, 1L << 20)
                + " MiB of replicated state: start it with TRIJET_NODE_HEAP=" + heapMebibytes(bytes) + "m";
    }

    /// Extracts the recommended heap size from a text that contains an `advice` message. Returns 0 if there is
    /// none.
    public static long advisedMebibytes(String text) {
        var found = ADVISED.matcher(text);
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }
}
