// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.namesrv.GetRouteInfoRequestHeader;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;

/// Reads a topic back from one particular node. It uses RocketMQ's own frame and message decoders, so it is independent
/// of Trijet's.
///
/// It sends plain pulls that carry their subscription, without group membership or long polling.
public final class ReadBack implements AutoCloseable {
    private static final String GROUP = "lab-verify";
    private static final int CARRIES_SUBSCRIPTION = 4;
    private static final int MESSAGES_PER_PULL = 512;
    private static final int MILLIS_PER_CALL = 5_000;
    private static final int EMPTY_ANSWERS_IN_A_ROW = 20;

    private final NettyRemotingClient client = new NettyRemotingClient(new NettyClientConfig());

    public ReadBack() {
        client.registerRPCHook(OwnCredentials.hook());
        client.start();
    }

    /// Receives every message of a queue, in offset order.
    public interface Reader {
        void message(QueueName queue, long offset, byte[] body);
    }

    /// The addresses of one replica, which may belong to Trijet or to another broker.
    public record Replica(String name, String namesrvAddress, String brokerAddress) {
        public static Replica of(NodePlan node) {
            return new Replica(node.name(), node.namesrvAddress(), node.brokerAddress());
        }
    }

    /// Reads a topic's queues from one replica: those that its name server lists, plus those in `known`.
    public void readTopic(Replica node, String topic, Collection<QueueName> known, Reader reader)
            throws IOException, InterruptedException {
        for (var queue : queues(node, topic, known)) read(node, queue, 0, reader);
    }

    private SequencedSet<QueueName> queues(Replica node, String topic, Collection<QueueName> known)
            throws IOException, InterruptedException {
        var header = new GetRouteInfoRequestHeader();
        header.setTopic(topic);
        var request = RemotingCommand.createRequestCommand(RequestCode.GET_ROUTEINFO_BY_TOPIC, header);
        var response = call(node.namesrvAddress(), request);
        var queues = new TreeSet<>(known);
        if (response.getCode() == ResponseCode.TOPIC_NOT_EXIST) return queues;
        requireSuccess(node, response);
        var route = TopicRouteData.decode(response.getBody(), TopicRouteData.class);
        for (var data : route.getQueueDatas()) {
            for (int queue = 0; queue < data.getReadQueueNums(); queue++) {
                queues.add(new QueueName(topic, data.getBrokerName(), queue));
            }
        }
        return queues;
    }

    /// Reads one queue from offset `from` to the last that the node serves.
    public void read(Replica node, QueueName queue, long from, Reader reader) throws IOException, InterruptedException {
        long offset = from;
        int emptyAnswers = 0;
        while (true) {
            var response = call(node.brokerAddress(), pull(queue, offset));
            long next = nextOffset(response);
            switch (response.getCode()) {
                case ResponseCode.SUCCESS -> {
                    decode(queue, response.getBody(), reader);
                    if (next <= offset)
                        throw new IOException(node.name() + " returned messages of " + queue + " at " + offset
                                + ", but a next offset of " + next);
                    emptyAnswers = 0;
                }
                // A node that has lost the topic with its disk holds none of its messages.
                case ResponseCode.PULL_NOT_FOUND, ResponseCode.TOPIC_NOT_EXIST -> {
                    return;
                }
                case ResponseCode.PULL_OFFSET_MOVED -> {
                    if (next <= offset) return;
                }
                case ResponseCode.PULL_RETRY_IMMEDIATELY -> {
                    if (++emptyAnswers > EMPTY_ANSWERS_IN_A_ROW) {
                        throw new IOException(node.name() + " keeps asking for a retry for " + queue + " at " + offset);
                    }
                }
                default -> requireSuccess(node, response);
            }
            offset = Math.max(offset, next);
        }
    }

    private static RemotingCommand pull(QueueName queue, long offset) {
        var header = new PullMessageRequestHeader();
        header.setConsumerGroup(GROUP);
        header.setTopic(queue.topic());
        header.setBrokerName(queue.broker());
        header.setQueueId(queue.queue());
        header.setQueueOffset(offset);
        header.setMaxMsgNums(MESSAGES_PER_PULL);
        header.setSysFlag(CARRIES_SUBSCRIPTION);
        header.setCommitOffset(0L);
        header.setSuspendTimeoutMillis(0L);
        header.setSubscription("*");
        header.setSubVersion(0L);
        header.setExpressionType("TAG");
        var request = RemotingCommand.createRequestCommand(RequestCode.PULL_MESSAGE, header);
        // Read this replica at exactly this offset. After a promotion, the node would otherwise forward the
        // pull to the leader or rewind the offset.
        request.addExtField("offsetVerified", "true");
        return request;
    }

    private static long nextOffset(RemotingCommand response) throws IOException {
        try {
            var header = response.decodeCommandCustomHeader(PullMessageResponseHeader.class);
            return Optional.ofNullable(header.getNextBeginOffset()).orElse(0L);
        } catch (RemotingCommandException e) {
            throw new IOException("pull rejected with code " + response.getCode() + ": " + response.getRemark(), e);
        }
    }

    private static void decode(QueueName queue, byte[] body, Reader reader) {
        for (var message : MessageDecoder.decodes(ByteBuffer.wrap(body))) {
            reader.message(queue, message.getQueueOffset(), message.getBody());
        }
    }

    private RemotingCommand call(String address, RemotingCommand request) throws IOException, InterruptedException {
        try {
            return client.invokeSync(address, request, MILLIS_PER_CALL);
        } catch (RemotingException e) {
            throw new IOException("no response from " + address + ": " + e.getMessage(), e);
        }
    }

    private static void requireSuccess(Replica node, RemotingCommand response) throws IOException {
        if (response.getCode() == ResponseCode.SUCCESS) return;
        throw new IOException(node.name() + " answered code " + response.getCode() + ": " + response.getRemark());
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
