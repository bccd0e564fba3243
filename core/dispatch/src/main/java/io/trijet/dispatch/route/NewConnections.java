// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.name.Language;
import io.trijet.shard.request.ArrivedRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Reports what Java consumers do on a new connection through the load balancer, for as long as they may still be
/// waiting for the pulls of its predecessor. Thread-safe.
///
/// A consumer on the VIP channel pulls through one connection and commits through another, so it is not reported.
public final class NewConnections {
    /// The client's timeout for a pull, and its interval between heartbeats.
    private static final long NEW_FOR_NANOS = 30_000_000_000L;

    /// A connection, with the time until which it counts as new.
    public record NewConnection(Connection connection, long untilNanos) {}

    /// Receives the reports on the first shard's lane, in order with the connection's other requests for that
    /// lane. Some are lost while it is overloaded.
    public interface Observer {
        void pulled(NewConnection from, MessageQueue queue, Request.Pull pull);

        /// Called for a one-way offset commit, which a consumer sends every 5 s, and when it gives up a queue.
        void committed(NewConnection from, MessageQueue queue, String group);
    }

    private final NodeConfig config;
    private final Clock clock;
    private final Lane lane;
    private final boolean isBalanced;
    private final Map<Connection, NewConnection> known = new ConcurrentHashMap<>();
    /// The observer; null until the first shard is assembled.
    private volatile @Nullable Observer observer;

    /// Creates the reporter. `lane` is the first shard's lane.
    public NewConnections(NodeConfig config, Clock clock, Lane lane) {
        this.config = config;
        this.clock = clock;
        this.lane = lane;
        isBalanced = config.publicAddress().isPresent();
    }

    public void open(Observer opened) {
        observer = opened;
    }

    /// Reports an authorized request for a shard, if it is a pull or a one-way commit on a new connection.
    void onRequest(ArrivedRequest request, int shard) {
        boolean isOfConsumer = request.content() instanceof Request.Pull
                || (request.content() instanceof ConsumerRequest.UpdateConsumerOffset && request.isOneWay());
        if (!isBalanced || !isOfConsumer || request.submission() != null) return;
        if (request.format().language() != Language.JAVA || request.connection().isVipChannel()) return;
        var from = track(request.connection());
        var open = observer;
        if (open == null || from.untilNanos - clock.nanos() <= 0) return;
        var content = request.content();
        var brokerName = config.shards().get(shard);
        if (lane.isCurrent()) {
            report(open, from, content, brokerName);
        } else {
            var _ = lane.offer(() -> report(open, from, content, brokerName));
        }
    }

    private NewConnection track(Connection connection) {
        var tracked = known.get(connection);
        if (tracked != null) return tracked;
        var first = new NewConnection(connection, clock.nanos() + NEW_FOR_NANOS);
        known.put(connection, first);
        connection.onClosed(lane, () -> known.remove(connection));
        return first;
    }

    private static void report(Observer to, NewConnection from, Request content, String brokerName) {
        if (content instanceof Request.Pull pull)
            to.pulled(from, new MessageQueue(pull.topic(), brokerName, pull.queueId()), pull);
        else if (content instanceof ConsumerRequest.UpdateConsumerOffset commit)
            to.committed(from, new MessageQueue(commit.topic(), brokerName, commit.queueId()), commit.group());
    }
}
