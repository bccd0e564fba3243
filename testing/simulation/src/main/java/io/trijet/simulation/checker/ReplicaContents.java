// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Final contents of one replica: its messages by queue in the order in which they were found, a digest of its
/// log's bytes per range, the start of each log, and the start positions that its leaders logged.
public final class ReplicaContents {
    private final String node;
    private final SortedMap<QueueId, List<ClientCall.Message>> messages = new TreeMap<>();
    private final SortedMap<QueueId, Long> bytes = new TreeMap<>();
    private final SortedMap<String, Long> starts = new TreeMap<>();
    private final SortedMap<String, Long> topicStarts = new TreeMap<>();
    private final List<LoggedStart> loggedStarts = new ArrayList<>();
    private final SortedMap<String, Integer> redrives = new TreeMap<>();
    private String logDigest = "";

    /// A record at `position` of the broker's log that allows the log to begin at `start`.
    public record LoggedStart(String broker, long term, long position, long start) {}

    public ReplicaContents(String node) {
        this.node = node;
    }

    public void add(QueueId queue, ClientCall.Message message) {
        messages.computeIfAbsent(queue, _ -> new ArrayList<>()).add(message);
    }

    /// The log has one more copy of the dead letter with this id.
    public void redriven(String letter) {
        redrives.merge(letter, 1, Integer::sum);
    }

    /// The number of copies by the id of their dead letter.
    SortedMap<String, Integer> redrives() {
        return redrives;
    }

    /// Messages of the queue take so many bytes more.
    public void takes(QueueId queue, long more) {
        bytes.merge(queue, more, Long::sum);
    }

    /// The bytes passed to `takes`, summed over the queues of each shard.
    SortedMap<String, Long> bytes() {
        var sums = new TreeMap<String, Long>();
        bytes.forEach((queue, some) -> sums.merge(queue.broker(), some, Long::sum));
        return sums;
    }

    /// True if a queue of the broker does not begin with its first message.
    public boolean lacksFirst(String broker) {
        return messages.entrySet().stream()
                .filter(queue -> queue.getKey().broker().equals(broker))
                .anyMatch(queue -> queue.getValue().getFirst().queueOffset() > 0);
    }

    /// Forgets the queue's messages, which were deleted meanwhile.
    public void forget(QueueId queue) {
        messages.remove(queue);
        bytes.remove(queue);
    }

    /// The broker's log begins at `start`.
    public void begins(String broker, long start) {
        starts.put(broker, start);
    }

    /// The topic begins on each broker with its first message here: all before were deleted, in whichever queue.
    public void topicBegins() {
        messages.forEach(
                (queue, all) -> topicStarts.merge(queue.broker(), all.getFirst().position(), Math::min));
    }

    public void logged(LoggedStart start) {
        loggedStarts.add(start);
    }

    /// Equal on two replicas only if all bytes of their logs are.
    public void logDigest(String digest) {
        logDigest = digest;
    }

    public String node() {
        return node;
    }

    public String logDigest() {
        return logDigest;
    }

    public SortedMap<QueueId, List<ClientCall.Message>> messages() {
        return Collections.unmodifiableSortedMap(messages);
    }

    /// Start of each broker's log.
    public SortedMap<String, Long> starts() {
        return Collections.unmodifiableSortedMap(starts);
    }

    /// Start of the broker's log, or of the topic if that is later; 0 if unknown.
    public long start(String broker) {
        return Math.max(starts.getOrDefault(broker, 0L), topicStarts.getOrDefault(broker, 0L));
    }

    public List<LoggedStart> loggedStarts() {
        return Collections.unmodifiableList(loggedStarts);
    }

    /// The last logged position at which the broker's log may begin.
    public long loggedStart(String broker) {
        return loggedStarts.stream()
                .filter(each -> each.broker().equals(broker))
                .mapToLong(LoggedStart::start)
                .max()
                .orElse(0);
    }

    /// True if a message at this position was deleted. False if its position is unknown.
    public boolean isDeleted(QueueId queue, long position) {
        return position >= 0 && position < start(queue.broker());
    }

    public List<ClientCall.Message> of(QueueId queue) {
        return messages.getOrDefault(queue, List.of());
    }
}
