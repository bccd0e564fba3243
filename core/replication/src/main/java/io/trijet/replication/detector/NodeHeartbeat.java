// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The heartbeat of a node, on channel `node`.
///
/// ```
///  0         1      2        4             8      16         24       26
///  ├ version ┼ kind ┼ sender ┼ fingerprint ┼ boot ┼ sequence ┼ shards ┼ leads ┼ trouble (UTF-8, to the end) ─┤
/// ```
/// `boot` is chosen at random at each start and `sequence` counts from there, so a delayed heartbeat cannot revive a
/// node that has left. `leads` gives the leader of each shard as the sender knows it: a term (8) and a member number
/// (2), or `NOBODY` if the sender is in contact with no leader. An empty `trouble` means that the disk and the lanes
/// keep up.
record NodeHeartbeat(
        Intent intent, int sender, int fingerprint, long boot, long sequence, List<Lead> leads, String trouble) {
    static final int MAX_TROUBLE_BYTES = 256;
    static final int MAX_SHARDS = 1024;
    static final int NOBODY = 0xffff;

    private static final byte VERSION = 2;
    private static final long VERSION_AT = 0, KIND = 1, SENDER = 2, FINGERPRINT = 4, BOOT = 8, SEQUENCE = 16;
    private static final long SHARDS = 24, LEADS = 26, LEAD_BYTES = 10, LEADER_IN_LEAD = 8;
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    NodeHeartbeat {
        leads = List.copyOf(leads);
        if (leads.size() > MAX_SHARDS)
            throw new IllegalArgumentException(leads.size() + " broker names in a heartbeat");
    }

    /// The sender's intention: to keep running, to shut down now, or to yield all leadership because it will shut
    /// down or is unfit to lead.
    enum Intent {
        STAYS(1),
        LEAVES(2),
        YIELDS(3);

        private final byte kind;

        Intent(int kind) {
            this.kind = (byte) kind;
        }

        private static Optional<Intent> of(byte kind) {
            for (var intent : values()) if (intent.kind == kind) return Optional.of(intent);
            return Optional.empty();
        }
    }

    /// Leadership of one shard. `leader` is a member's number or `NOBODY`.
    record Lead(long term, int leader) {}

    MemorySegment encode() {
        var text = trouble.getBytes(StandardCharsets.UTF_8);
        int textBytes = Math.min(text.length, MAX_TROUBLE_BYTES);
        long textAt = LEADS + LEAD_BYTES * leads.size();
        var bytes = MemorySegment.ofArray(new byte[(int) textAt + textBytes]);
        bytes.set(ValueLayout.JAVA_BYTE, VERSION_AT, VERSION);
        bytes.set(ValueLayout.JAVA_BYTE, KIND, intent.kind);
        bytes.set(SHORT, SENDER, (short) sender);
        bytes.set(INT, FINGERPRINT, fingerprint);
        bytes.set(LONG, BOOT, boot);
        bytes.set(LONG, SEQUENCE, sequence);
        bytes.set(SHORT, SHARDS, (short) leads.size());
        for (int i = 0; i < leads.size(); i++) {
            bytes.set(LONG, LEADS + LEAD_BYTES * i, leads.get(i).term());
            bytes.set(SHORT, LEADS + LEAD_BYTES * i + LEADER_IN_LEAD, (short)
                    leads.get(i).leader());
        }
        MemorySegment.copy(text, 0, bytes, ValueLayout.JAVA_BYTE, textAt, textBytes);
        return bytes;
    }

    /// Decodes a heartbeat; empty if it is malformed or has an unsupported version.
    static Optional<NodeHeartbeat> decode(MemorySegment bytes) {
        if (bytes.byteSize() < LEADS) return Optional.empty();
        int shards = Short.toUnsignedInt(bytes.get(SHORT, SHARDS));
        long textBytes = bytes.byteSize() - LEADS - LEAD_BYTES * shards;
        if (shards > MAX_SHARDS || textBytes < 0 || textBytes > MAX_TROUBLE_BYTES) return Optional.empty();
        var intent = Intent.of(bytes.get(ValueLayout.JAVA_BYTE, KIND));
        boolean isKnown = bytes.get(ValueLayout.JAVA_BYTE, VERSION_AT) == VERSION && intent.isPresent();
        if (!isKnown) return Optional.empty();
        var text = bytes.asSlice(bytes.byteSize() - textBytes).toArray(ValueLayout.JAVA_BYTE);
        return Optional.of(new NodeHeartbeat(
                intent.get(),
                Short.toUnsignedInt(bytes.get(SHORT, SENDER)),
                bytes.get(INT, FINGERPRINT),
                bytes.get(LONG, BOOT),
                bytes.get(LONG, SEQUENCE),
                leads(bytes, shards),
                new String(text, StandardCharsets.UTF_8)));
    }

    private static List<Lead> leads(MemorySegment bytes, int shards) {
        var leads = new ArrayList<Lead>(shards);
        for (int i = 0; i < shards; i++) {
            long term = bytes.get(LONG, LEADS + LEAD_BYTES * i);
            int leader = Short.toUnsignedInt(bytes.get(SHORT, LEADS + LEAD_BYTES * i + LEADER_IN_LEAD));
            leads.add(new Lead(term, leader));
        }
        return leads;
    }
}
