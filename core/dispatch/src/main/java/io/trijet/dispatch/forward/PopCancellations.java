// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Request;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.request.ArrivedRequest;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;

/// Notifies leaders of the forwarded pops whose responses this node will not relay, because the client has gone or
/// the outcome is unknown. The messages of such a pop would otherwise stay invisible.
///
/// Owned by the lane of the `Forwarder`.
final class PopCancellations {
    private final Network network;
    private final Lane lane;
    private final long boot;
    /// The ids of each client's pops in flight. An entry remains, even if empty, until its connection closes.
    private final Map<Connection, Set<Long>> byClient = new HashMap<>();
    /// The ids to report when a member is connected again. They were all in flight when it was lost.
    private final Map<NodeId, List<Long>> unreported = new HashMap<>();

    private volatile IntSupplier level = () -> FeatureLevel.FIRST;

    PopCancellations(Network network, Lane lane, long boot) {
        this.network = network;
        this.lane = lane;
        this.boot = boot;
    }

    /// Starts cancelling pops as soon as all members understand that. Thread-safe.
    void start(FeatureLevel cluster) {
        level = cluster::current;
    }

    /// Passes the id to `whenGone` if the request is a pop, and its client disconnects before `forget` is called.
    void watch(long id, ArrivedRequest request, LongConsumer whenGone) {
        if (!isCancellable(request)) return;
        var client = request.connection();
        boolean isNew = !byClient.containsKey(client);
        byClient.computeIfAbsent(client, _ -> LinkedHashSet.newLinkedHashSet(1)).add(id);
        if (isNew)
            client.onClosed(
                    lane, () -> Objects.requireNonNull(byClient.remove(client)).forEach(whenGone::accept));
    }

    void forget(long id, ArrivedRequest request) {
        var ids = isCancellable(request) ? byClient.get(request.connection()) : null;
        if (ids != null) ids.remove(id);
    }

    /// Notifies the leader if the request is a pop: now, or once it is connected.
    void cancel(long id, ArrivedRequest request, NodeId leader, boolean isConnected) {
        if (!isCancellable(request)) return;
        if (isConnected) report(leader, id);
        else unreported.computeIfAbsent(leader, _ -> new ArrayList<>()).add(id);
    }

    void connected(NodeId member) {
        var ids = unreported.remove(member);
        if (ids != null) for (long id : ids) report(member, id);
    }

    private void report(NodeId leader, long id) {
        var cancelled = new ForwardedMessage.Cancelled(boot, id);
        network.send(leader, NodeConfig.FORWARD_CHANNEL, cancelled.head(), MemorySegment.NULL);
    }

    private boolean isCancellable(ArrivedRequest request) {
        return request.content() instanceof Request.Pop && level.getAsInt() >= FeatureLevel.OFFERS;
    }
}
