// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;

/// Official client that reads a queue from any place. Any thread. Its successor, which is not deprecated, reads
/// only what it subscribes to, in a thread of its own.
@SuppressWarnings("deprecation")
final class QueueReader implements AutoCloseable {
    private static final String ALL = "*";
    private static final int MOST = 1_000;

    private final DefaultMQPullConsumer consumer;
    private final Map<String, List<MessageQueue>> knownQueues = new ConcurrentHashMap<>();

    /// Why a queue could not be read, with what the client said.
    static final class UnreadableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnreadableException(Exception cause) {
            super(String.valueOf(cause.getMessage()).lines().findFirst().orElse("?"), cause);
        }

        UnreadableException(String why) {
            super(why);
        }
    }

    private interface Call<T> {
        T make() throws MQClientException, RemotingException, MQBrokerException, InterruptedException;
    }

    private QueueReader(DefaultMQPullConsumer consumer) {
        this.consumer = consumer;
    }

    static QueueReader start(MirrorSite site, String group) throws Failure {
        var consumer = new DefaultMQPullConsumer(group, site.hook());
        consumer.setNamesrvAddr(site.nameServers());
        try {
            consumer.start();
            return new QueueReader(consumer);
        } catch (MQClientException e) {
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    "the client does not start: " + e.getMessage(),
                    "is " + site.nameServers() + " right?",
                    e);
        }
    }

    private static <T> T checked(Call<T> call) throws UnreadableException, InterruptedException {
        try {
            return call.make();
        } catch (MQClientException | RemotingException | MQBrokerException e) {
            throw new UnreadableException(e);
        }
    }

    Collection<MessageQueue> queues(String topic) throws UnreadableException, InterruptedException {
        var queues = List.copyOf(checked(() -> consumer.fetchSubscribeMessageQueues(topic)));
        knownQueues.put(topic, queues);
        return queues;
    }

    /// As `queues` last found them.
    List<MessageQueue> knownQueues(String topic) {
        return knownQueues.getOrDefault(topic, List.of());
    }

    /// Waits some seconds if there is nothing from there on yet.
    PullResult await(MessageQueue queue, long offset) throws UnreadableException, InterruptedException {
        return checked(() -> consumer.pullBlockIfNotFound(queue, ALL, offset, MOST));
    }

    PullResult read(MessageQueue queue, long offset) throws UnreadableException, InterruptedException {
        return checked(() -> consumer.pull(queue, ALL, offset, MOST));
    }

    QueueScan scan(MessageQueue queue) {
        return new QueueScan(offset -> {
            var read = read(queue, offset);
            return new QueueScan.Page(found(read).stream().map(CopyMark::entry).toList(), read.getNextBeginOffset());
        });
    }

    /// Of the first message that was stored at that time or later.
    long offsetAt(MessageQueue queue, long epochMillis) throws UnreadableException, InterruptedException {
        return checked(() -> consumer.searchOffset(queue, epochMillis));
    }

    static List<MessageExt> found(PullResult read) {
        return read.getPullStatus() == PullStatus.FOUND ? read.getMsgFoundList() : List.of();
    }

    long begin(MessageQueue queue) throws UnreadableException, InterruptedException {
        return checked(() -> consumer.minOffset(queue));
    }

    long end(MessageQueue queue) throws UnreadableException, InterruptedException {
        return checked(() -> consumer.maxOffset(queue));
    }

    /// Where this reader's group is to go on; negative if it has never said.
    long committed(MessageQueue queue) throws UnreadableException, InterruptedException {
        return checked(() -> consumer.fetchConsumeOffset(queue, true));
    }

    @Override
    public void close() {
        consumer.shutdown();
    }
}
