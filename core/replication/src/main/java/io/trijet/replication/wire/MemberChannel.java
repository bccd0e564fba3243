// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.consensus.Generation;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.FlushMode;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.wire.MemberMessage.Hello;
import io.trijet.replication.wire.MemberMessage.Identity;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The channel between the members of one shard: encodes and decodes messages, and admits only members with a matching
/// handshake.
///
/// Owned by the shard's lane. Sender, cluster and shard are checked on every message, the full identity on each hello.
/// The generation is part of the fingerprint, so only a `GenerationReport` is accepted from a member of another
/// generation.
public final class MemberChannel {
    private static final Logger log = LoggerFactory.getLogger(MemberChannel.class);

    private final String shard;
    private final Membership membership;
    private final ReplicationMode mode;
    private final FlushMode flush;
    private final FeatureLevel level;
    private String directoryId;
    private final Lane lane;
    private final Network network;
    private final Meter meter;
    private final int fingerprint;
    private int generationMark;
    private final int number;
    private final BigEndianWriter head = new BigEndianWriter(MemberCodec.MAX_HEAD_BYTES);
    private final Map<NodeId, String> directoryIds = new TreeMap<>();
    private final Map<NodeId, Integer> versions = new TreeMap<>();
    private final Map<NodeId, String> rejected = new TreeMap<>();

    /// Callbacks for received messages. They run on the shard's lane (single-threaded executor).
    public interface Receiver {
        /// Handles a message from a member whose handshake was accepted. Its bytes are valid only during the
        /// call.
        void received(NodeId from, MemberMessage message);

        /// Called when a message arrives from a member that has not completed a handshake.
        void handshakeNeeded(NodeId from);

        void connected(NodeId member);

        /// Called when a message's sender appears to have a different log history because of a forced recovery.
        default void generationMismatch(NodeId from) {}

        /// Called when the connection to `member` is lost. The failure detector is notified too, and decides on
        /// its health.
        void lost(NodeId member);
    }

    public MemberChannel(
            String shard,
            Membership membership,
            ReplicationMode mode,
            FlushMode flush,
            FeatureLevel level,
            Environment environment) {
        this.shard = shard;
        this.mode = mode;
        this.flush = flush;
        this.level = level;
        this.directoryId = membership.directoryId();
        this.membership = membership;
        this.lane = environment.lanes().apply(shard);
        this.network = environment.network();
        this.meter = environment.meter();
        this.fingerprint = ClusterFingerprint.of(membership.clusterId(), shard);
        this.number = membership.numberOf(membership.self());
    }

    public void open(Receiver receiver) {
        network.onReceive(shard, lane, new Incoming(receiver));
    }

    /// Returns the directory id from the member's last handshake; empty if there was none.
    public Optional<String> directoryIdOf(NodeId member) {
        return Optional.ofNullable(directoryIds.get(member));
    }

    /// Returns the highest protocol version from the member's last handshake; 0 if there was none.
    public int versionOf(NodeId member) {
        return versions.getOrDefault(member, 0);
    }

    /// Returns the identity that this member advertises in handshakes. A handshake with a member that does not
    /// support the cluster's feature level fails on both sides.
    public Identity identity() {
        return new Identity(
                level.current(),
                MemberCodec.NEWEST,
                membership.clusterId(),
                shard,
                membership.self().name(),
                directoryId,
                mode,
                flush);
    }

    /// Sets the directory id that this member advertises in handshakes.
    public void setDirectoryId(String newDirectoryId) {
        directoryId = newDirectoryId;
    }

    /// Restricts the channel to members that have adopted `generation`, the log history since the latest forced
    /// recovery. Each must repeat its handshake.
    public void setGeneration(Generation generation) {
        generationMark = generation.isFirst() ? 0 : Long.hashCode(generation.id()) | 1;
        directoryIds.clear();
    }

    /// Sends one message, which may be lost.
    public void send(NodeId to, MemberMessage message) {
        int mark = message instanceof MemberMessage.GenerationReport ? 0 : generationMark;
        var encoded = MemberCodec.encode(head, number, fingerprint ^ mark, message);
        network.send(to, shard, encoded, MemberCodec.body(message));
    }

    public long queuedBytes(NodeId to) {
        return network.queuedBytes(to);
    }

    private final class Incoming implements Network.Receiver {
        private final Receiver receiver;

        Incoming(Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void received(NodeId from, MemorySegment bytes) {
            int sender = membership.numberOf(from);
            if (sender < 0 || sender == number) {
                reject(from, ReplicationMetric.UNKNOWN_NODE, "it is not a member");
                return;
            }
            try {
                var reader = new BigEndianReader(bytes);
                var header = MemberCodec.header(reader);
                if (isOfOtherGeneration(header)) onOtherGeneration(from);
                else if (fits(from, sender, header)) dispatch(from, MemberCodec.decode(header, reader));
            } catch (MalformedMemberMessageException e) {
                reject(from, ReplicationMetric.MALFORMED, "malformed message: " + e.getMessage());
            }
        }

        private void onOtherGeneration(NodeId from) {
            meter.add(ReplicationMetric.OTHER_GENERATION, 1);
            receiver.generationMismatch(from);
        }

        private void dispatch(NodeId from, MemberMessage message) {
            if (message instanceof Hello hello) {
                if (admit(from, hello.identity())) receiver.received(from, hello);
            } else if (directoryIds.containsKey(from) || message instanceof MemberMessage.GenerationReport) {
                receiver.received(from, message);
            } else {
                meter.add(ReplicationMetric.UNGREETED, 1);
                receiver.handshakeNeeded(from);
            }
        }

        @Override
        public void connected(NodeId member) {
            if (membership.numberOf(member) < 0 || member.equals(membership.self())) return;
            rejected.remove(member);
            receiver.connected(member);
        }

        @Override
        public void lost(NodeId member) {
            if (membership.numberOf(member) >= 0 && !member.equals(membership.self())) receiver.lost(member);
        }
    }

    /// Returns true if the sender appears to be on the other side of a forced recovery. Always returns false on a
    /// member that has never seen a recovery: to that member, the sender looks like a node of another cluster until
    /// the recovery is announced to it.
    private boolean isOfOtherGeneration(MemberCodec.Header header) {
        return generationMark != 0 && header.fingerprint() != fingerprintOf(header);
    }

    private int fingerprintOf(MemberCodec.Header header) {
        return header.kind() == RecoveryCodec.GENERATION ? fingerprint : fingerprint ^ generationMark;
    }

    private boolean fits(NodeId from, int sender, MemberCodec.Header header) {
        if (header.version() != MemberCodec.VERSION) {
            reject(from, ReplicationMetric.UNKNOWN_PROTOCOL, "protocol version " + header.version());
            return false;
        }
        if (header.fingerprint() != fingerprintOf(header)) {
            reject(from, ReplicationMetric.FOREIGN_CLUSTER, "it belongs to another cluster, broker name or generation");
            return false;
        }
        if (header.sender() != sender) {
            reject(from, ReplicationMetric.UNKNOWN_NODE, "it identifies itself as member number " + header.sender());
            return false;
        }
        return true;
    }

    private boolean admit(NodeId from, Identity identity) {
        boolean isCompatible = identity.minVersion() <= MemberCodec.NEWEST && identity.maxVersion() >= level.current();
        if (!isCompatible)
            return reject(
                    from,
                    ReplicationMetric.UNKNOWN_PROTOCOL,
                    "it supports protocol versions " + identity.minVersion() + " to " + identity.maxVersion()
                            + ", but this node supports " + level.current() + " to " + MemberCodec.NEWEST
                            + ": start it with the version that the other nodes run");
        boolean isOurs = identity.cluster().equals(membership.clusterId())
                && identity.shard().equals(shard);
        if (!isOurs)
            return reject(
                    from,
                    ReplicationMetric.FOREIGN_CLUSTER,
                    "it belongs to " + identity.shard() + " of cluster " + identity.cluster());
        if (!identity.node().equals(from.name()))
            return reject(from, ReplicationMetric.UNKNOWN_NODE, "it identifies itself as " + identity.node());
        if (identity.mode() != mode || identity.flush() != flush)
            return reject(
                    from,
                    ReplicationMetric.OTHER_MODE,
                    "it runs mode=" + identity.mode() + " flush=" + identity.flush());
        versions.put(from, identity.maxVersion());
        remember(from, identity.directoryId());
        return true;
    }

    private void remember(NodeId from, String directoryId) {
        var before = directoryIds.put(from, directoryId);
        if (directoryId.equals(before)) return;
        rejected.remove(from);
        var founded = membership.initialMembers().get(from);
        log.info(
                "broker={} member={} directory={} initial={} node={}",
                shard,
                from,
                directoryId,
                directoryId.equals(founded),
                membership.self());
    }

    /// Counts a rejected message, and logs the reason unless it repeats the previous one for this connection.
    /// Always returns false.
    private boolean reject(NodeId from, ReplicationMetric metric, String why) {
        meter.add(metric, 1);
        boolean isKnown = membership.numberOf(from) >= 0;
        var before = isKnown ? rejected.put(from, why) : null;
        if (isKnown && !why.equals(before))
            log.warn("broker={} refused={} reason=\"{}\" node={}", shard, from, why, membership.self());
        return false;
    }
}
