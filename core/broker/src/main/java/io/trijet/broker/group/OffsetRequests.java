// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.QueueKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The checks and responses that all requests about offsets share. On the shard's lane; stateless.
public final class OffsetRequests {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetRequests.class);

    private final ShardContext context;
    private final Replication replication;
    private final ShardLeadership leadership;
    private final BrokerTopics topics;

    public OffsetRequests(
            ShardContext context, Replication replication, ShardLeadership leadership, BrokerTopics topics) {
        this.context = context;
        this.replication = replication;
        this.leadership = leadership;
        this.topics = topics;
    }

    /// Returns true if this node is the leader and has committed the first record of its term; otherwise rejects
    /// the request. Most requests wait for that condition before they reach a handler.
    boolean knowsEnds(Exchange exchange) {
        boolean leads = replication.leadership() instanceof Leadership.Leading;
        if (leads && leadership.isTermSafe()) return true;
        exchange.reject(
                ResponseCode.SYSTEM_BUSY,
                leads
                        ? "the queues' end offsets are not known yet: the leader's term has just begun; try again"
                        : "only the leader knows the queues' end offsets, and this node is not the leader");
        return false;
    }

    /// Returns true if the topic and the queue exist; otherwise rejects the request.
    boolean exists(String name, int queueId, Exchange exchange) {
        var topic = topics.find(name);
        if (topic == null) exchange.reject(ResponseCode.TOPIC_NOT_EXIST, "topic does not exist: " + name);
        else if (!hasQueue(topic, queueId)) rejectQueue(name, queueId, topic, exchange);
        else return true;
        return false;
    }

    private static boolean hasQueue(TopicConfig topic, int queueId) {
        return queueId >= 0 && queueId < Math.max(topic.readQueues(), topic.writeQueues());
    }

    private static void rejectQueue(String name, int queueId, TopicConfig topic, Exchange exchange) {
        exchange.reject(
                ResponseCode.INVALID_PARAMETER,
                "queue " + queueId + " of topic " + name + " does not exist: it has " + topic.readQueues());
    }

    /// Returns the steps of a request that reads this queue. An I/O error fails only the request.
    RequestSteps reading(Exchange exchange, QueueKey queue) {
        return exchange.steps().whenUnreadable(e -> {
            LOG.error("node={} queue={} cannot be read: {}", context.config().self(), queue, e.getMessage());
            exchange.reject(ResponseCode.SYSTEM_ERROR, "queue " + queue + " cannot be read: " + e.getMessage());
        });
    }

    static Response response(long offset) {
        return Response.ok(Fields.builder().add("offset", offset).build());
    }
}
