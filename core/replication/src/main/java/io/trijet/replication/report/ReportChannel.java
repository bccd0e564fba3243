// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.report;

import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Sends one kind of report to other nodes, and receives theirs.
///
/// A report is sent only to the nodes that the channel's version rule admits. A malformed one is counted, and reaches
/// no listener. Reports may be lost, so their senders repeat them. Thread-safe if the rule is.
public final class ReportChannel<T> {
    /// The version rule of a report that every node may be sent, because a version that does not know it drops it.
    public static final Predicate<NodeId> EVERY_VERSION = _ -> true;

    private final Format<T> format;
    private final Predicate<NodeId> versionRule;
    private final Network network;
    private final Meter meter;

    /// A kind of report on the wire. `decoder` returns empty for bytes that are to be counted in `malformed`.
    public record Format<T>(
            String channel,
            Function<T, MemorySegment> encoder,
            Function<MemorySegment, Optional<T>> decoder,
            Metric malformed) {
        public Format {
            assert channel.contains(" ") : "a shard could have the name " + channel;
        }
    }

    /// Receives a channel's events on the lane that was given to `open`.
    public interface Listener<T> {
        void received(NodeId from, T report);

        /// Called for each new connection. The member may have restarted, possibly with another version.
        default void connected(NodeId member) {}

        default void lost(NodeId member) {}
    }

    /// Creates a channel. `versionRule` returns whether a node may be sent a report now.
    public ReportChannel(Format<T> format, Predicate<NodeId> versionRule, Network network, Meter meter) {
        this.format = format;
        this.versionRule = versionRule;
        this.network = network;
        this.meter = meter;
    }

    /// Starts receiving. Call once.
    public void open(Lane lane, Listener<T> listener) {
        network.onReceive(format.channel(), lane, new Network.Receiver() {
            @Override
            public void received(NodeId from, MemorySegment message) {
                decode(message).ifPresent(report -> listener.received(from, report));
            }

            @Override
            public void connected(NodeId member) {
                listener.connected(member);
            }

            @Override
            public void lost(NodeId member) {
                listener.lost(member);
            }
        });
    }

    /// Decodes a report, or counts it as malformed and returns empty.
    public Optional<T> decode(MemorySegment message) {
        var report = format.decoder().apply(message);
        if (report.isEmpty()) meter.add(format.malformed(), 1);
        return report;
    }

    public void send(NodeId to, T report) {
        sendBytes(to, format.encoder().apply(report));
    }

    public void sendToAll(Collection<NodeId> nodes, T report) {
        var bytes = format.encoder().apply(report);
        for (var node : nodes) sendBytes(node, bytes);
    }

    private void sendBytes(NodeId to, MemorySegment bytes) {
        if (versionRule.test(to)) network.send(to, format.channel(), bytes, MemorySegment.NULL);
    }
}
