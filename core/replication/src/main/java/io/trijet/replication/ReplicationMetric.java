// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.Metric;

/// Metrics of replication.
public enum ReplicationMetric implements Metric {
    TERM(Kind.GAUGE, Unit.COUNT, "Highest term among this node's broker names."),
    SAFE_END(Kind.GAUGE, Unit.BYTES, "Safe end (high watermark), summed over broker names."),
    UNSAFE_BYTES(Kind.GAUGE, Unit.BYTES, "Uncommitted log bytes, which a crash could lose."),
    IN_SYNC_REPLICAS(Kind.GAUGE, Unit.COUNT, "Connected, caught-up replicas."),
    FURTHEST_LAG_BYTES(Kind.GAUGE, Unit.BYTES, "Largest replica lag."),
    TERMS_OPENED(Unit.COUNT, "Times this node became leader."),
    STEPPED_DOWN(Unit.COUNT, "Step-downs caused by a higher term."),
    MEMBERS_ADMITTED(Unit.COUNT, "Data directories this leader admitted as voters (raft)."),
    OLDER_COPIES(Unit.COUNT, "Times this data directory was found rolled back and stopped counting."),
    PROMOTIONS_REFUSED(Unit.COUNT, "Promotions rejected for risking acknowledged messages."),
    DATA_LOSS_ACCEPTED(Unit.COUNT, "Promotions performed despite missing members."),
    FORCED_RECOVERIES(Unit.COUNT, "Forced recoveries on this node."),
    GENERATIONS_JOINED(Unit.COUNT, "Other nodes' forced recoveries joined."),
    OTHER_GENERATION(Unit.COUNT, "Peer messages ignored: different generation."),
    RIVAL_GENERATIONS(Unit.COUNT, "Reports of members separated by a conflicting forced recovery."),
    CUT_BYTES(Unit.BYTES, "Diverged log bytes truncated; saved in diverged/."),
    CUT_MESSAGES(Unit.COUNT, "Messages in truncated bytes."),
    CUTS_REFUSED(Unit.COUNT, "Truncations of committed data rejected; the node stops."),
    RESEEDED(Unit.COUNT, "Leader snapshots installed."),
    COPIES_GIVEN_UP(Unit.COUNT, "Replicas deleted here after reassignment."),
    SEEDS_SENT(Unit.COUNT, "Snapshots sent to empty or lagging replicas."),
    SEEDS_REFUSED(Unit.COUNT, "Snapshots rejected: oversized or not as announced."),
    SHIPMENTS(Unit.COUNT, "Append batches sent to replicas."),
    BYTES_SHIPPED(Unit.BYTES, "Log bytes sent to replicas, including resends."),
    BYTES_RESENT(Unit.BYTES, "In-flight log bytes resent."),
    GAPS(Unit.COUNT, "Appends received after a missing one."),
    REPEATED(Unit.COUNT, "Duplicate appends received."),
    APPENDS_PUT_OFF(Unit.COUNT, "Appends deferred: disk full; the leader retries."),
    FULL_LOGS_SHORTENED(Unit.COUNT, "Times a full follower deleted its log below the leader's start."),
    CUTS_PUT_OFF(Unit.COUNT, "Truncations and resets deferred: disk full or responses unsent; the leader retries."),
    SAFE_ENDS_TOLD(Unit.COUNT, "Safe-end updates sent without an append."),
    STALE_TERM(Unit.COUNT, "Peer messages ignored: stale term."),
    STALE_LINK(Unit.COUNT, "Peer messages ignored: stale replication session."),
    FOREIGN_CLUSTER(Unit.COUNT, "Peer messages rejected: wrong cluster or broker name."),
    UNKNOWN_NODE(Unit.COUNT, "Peer messages rejected: unknown node or wrong node number."),
    UNKNOWN_PROTOCOL(Unit.COUNT, "Peer messages rejected: unsupported protocol version."),
    UNGREETED(Unit.COUNT, "Peer messages ignored before the handshake."),
    OTHER_MODE(Unit.COUNT, "Handshakes rejected: different mode or flush setting."),
    MALFORMED(Unit.COUNT, "Malformed peer messages rejected."),
    CHAIN_MISMATCHES(Unit.COUNT, "Conflicting records at the same term and position; the node stops."),
    STALLED_REPLICAS(Unit.COUNT, "Times a stalled replica fell out of sync."),
    DISK_STUCK(Unit.COUNT, "Times a local fsync stalled."),
    LANE_LAG(Kind.GAUGE, Unit.NANOS, "Delay of the last timer of the slowest event loop."),
    DAMAGED_APPENDS(Unit.COUNT, "Appends with corrupt records from the leader's log."),
    RANGES_FETCHED(Unit.COUNT, "Corrupt ranges fetched from peers."),
    RANGES_REFUSED(Unit.COUNT, "Repair responses that did not fit the corrupt range."),
    RANGES_GIVEN_UP(Unit.COUNT, "Corrupt ranges dropped because retention deleted them on all peers."),
    RANGE_BYTES_GIVEN(Unit.BYTES, "Log bytes sent to repair peers."),
    KEPT_FILES_TAKEN(Unit.COUNT, "Kept-message files fetched from peers."),
    KEPT_FILES_REFUSED(Unit.COUNT, "Corrupt kept-message files received from peers."),
    KEPT_BYTES_GIVEN(Unit.BYTES, "Bytes of kept-message files sent to peers."),
    CLOCK_APART(Kind.GAUGE, Unit.NANOS, "Wall-clock skew from the time most members agree on."),
    CLOCK_UNCONFIRMED(Kind.GAUGE, Unit.NANOS, "Unconfirmed clock advance; delays retention until confirmed."),
    NODE_SLOW(Kind.GAUGE, Unit.COUNT, "Why this node is too slow to lead: 1 disk, 2 network, 3 CPU; otherwise 0."),
    JUDGED_SLOW(Unit.COUNT, "Times this node was marked slow."),
    ZONES_RELAXED(Kind.GAUGE, Unit.COUNT, "1 while ack-zones = 2 is relaxed here."),
    BROKEN_LINKS(Kind.GAUGE, Unit.COUNT, "Members that this node reaches only through a relay."),
    RELAYED_MESSAGES(Unit.COUNT, "Peer messages relayed for other nodes."),
    RELAYS_DROPPED(Unit.COUNT, "Peer messages not relayed: link congested."),
    SUSPECTED(Unit.COUNT, "Times a silent member became suspect."),
    DECLARED_DOWN(Unit.COUNT, "Times a member was declared down."),
    ACK_ROUND_TRIP(Kind.HISTOGRAM, Unit.NANOS, "Time from sending an append to its acknowledgement.");

    @SuppressWarnings("ImmutableEnumChecker") // A record of constants.
    private final Definition definition;

    ReplicationMetric(Unit unit, String meaning) {
        this(Kind.COUNTER, unit, meaning);
    }

    ReplicationMetric(Kind kind, Unit unit, String meaning) {
        definition = new Definition(kind, unit, meaning);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
