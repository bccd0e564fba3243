// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.mirror.QueueCopier.Ends;
import io.trijet.tools.mirror.QueueReader.UnreadableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageQueue;

/// Running copy of one cluster's topics in another. Any thread.
public final class Mirror implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final MirrorSite origin;
    private final MirrorSite destination;
    private final Wish wish;
    private final NamePattern topics;
    private final Ends ends;
    private final TopicCopier topicCopier;
    private final ProgressCopier progress;
    private final Map<MessageQueue, CopyRanges> copiesByTarget = new HashMap<>();
    private final Map<MessageQueue, QueueCopier> copiers = new ConcurrentHashMap<>();
    private final List<Thread> threads = new ArrayList<>();

    /// `name` tells mirrors apart that copy into one topic. `topics` and `groups` are names with `*`, separated by
    /// commas.
    /// `bytesPerSecond` may be 0: as fast as it goes.
    public record Wish(String name, String topics, String groups, long bytesPerSecond) {
        public Wish {
            if (!name.matches("[A-Za-z0-9_-]{1,64}"))
                throw new IllegalArgumentException(
                        "a mirror's name has 1 to 64 letters, digits, - and _, was '" + name + "'");
            if (bytesPerSecond < 0)
                throw new IllegalArgumentException("the limit must not be negative, was " + bytesPerSecond);
        }
    }

    private Mirror(MirrorSite origin, MirrorSite destination, Wish wish, Ends ends, Consumer<String> notes) {
        this.origin = origin;
        this.destination = destination;
        this.wish = wish;
        this.ends = ends;
        topics = NamePattern.of(wish.topics());
        topicCopier = new TopicCopier(destination.admin(), notes);
        progress = new ProgressCopier(destination.admin(), ends, NamePattern.of(wish.groups()), notes);
    }

    /// The consumer group by which the source shows how far a mirror is.
    static String group(String mirror) {
        return "trijet-mirror-" + mirror;
    }

    /// Copies nothing before `look`. `notes` hears what an operator should know.
    public static Mirror start(MirrorSite origin, MirrorSite destination, Wish wish, Consumer<String> notes)
            throws Failure {
        var group = group(wish.name());
        var source = QueueReader.start(origin, group);
        var target = QueueReader.start(destination, group + "-target");
        var producer = new DefaultMQProducer(group, destination.hook());
        producer.setNamesrvAddr(destination.nameServers());
        // The client would compare the body before it compresses it. The destination decides.
        producer.setMaxMessageSize(Integer.MAX_VALUE);
        producer.setSendMsgTimeout((int) PATIENCE.toMillis());
        try {
            producer.start();
        } catch (MQClientException e) {
            source.close();
            target.close();
            throw new Failure(
                    ExitCode.UNREACHABLE, "the client does not start: " + e.getMessage(), "is --to right?", e);
        }
        var ends = new Ends(wish.name(), origin, source, target, producer, new Throttle(wish.bytesPerSecond()));
        return new Mirror(origin, destination, wish, ends, notes);
    }

    /// Begins with topics and queues that are new at the source. Returns how many topics are copied now.
    public int look() throws Failure, InterruptedException {
        var wanted = origin.admin().topics().stream().filter(this::isWanted).toList();
        try {
            var grown = new LinkedHashMap<TopicConfig, Collection<MessageQueue>>();
            for (var topic : wanted) {
                var queues = ends.source().queues(topic.name());
                if (!copiers.keySet().containsAll(queues)) grown.put(topic, queues);
            }
            topicCopier.ensure(List.copyOf(grown.keySet()));
            for (var topic : grown.entrySet())
                QueuePairs.of(
                                topic.getValue(),
                                ends.target().queues(topic.getKey().name()))
                        .forEach(this::begin);
        } catch (UnreadableException e) {
            throw new Failure(ExitCode.TRY_AGAIN, String.valueOf(e.getMessage()), "try again in a moment", e);
        }
        return wanted.size();
    }

    private boolean isWanted(TopicConfig topic) {
        var name = topic.name();
        return topics.matches(name)
                && topic.readQueues() > 0
                && !Names.isSystemTopic(name)
                && !Names.isRetryTopic(name)
                && !Names.isDeadLetterTopic(name);
    }

    private synchronized void begin(MessageQueue from, MessageQueue to) {
        if (copiers.containsKey(from)) return;
        var copier = new QueueCopier(ends, from, to, copiesByTarget.computeIfAbsent(to, _ -> new CopyRanges()));
        copiers.put(from, copier);
        threads.add(Thread.ofVirtual().name("copy-" + from.getTopic()).start(copier::run));
    }

    /// Lets the destination's consumer groups go on where the source's are, but for those with consumers there.
    public void copyProgress() throws Failure, InterruptedException {
        progress.copy(List.copyOf(copiers.values()));
    }

    public List<QueueStatus> status() {
        return copiers.values().stream().map(QueueCopier::status).toList();
    }

    /// True once nothing waits to be copied.
    public boolean isCaughtUp() {
        return status().stream().allMatch(queue -> queue.waiting() == 0);
    }

    @Override
    public void close() {
        List<Thread> running;
        synchronized (this) {
            running = List.copyOf(threads);
        }
        for (var thread : running) thread.interrupt();
        try {
            for (var thread : running) thread.join(PATIENCE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ends.producer().shutdown();
        ends.source().close();
        ends.target().close();
    }

    /// For people.
    @Override
    public String toString() {
        return "mirror " + wish.name() + " from " + origin.nameServers() + " to " + destination.nameServers();
    }
}
