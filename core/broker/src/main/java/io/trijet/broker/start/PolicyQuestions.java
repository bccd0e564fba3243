// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tunable;
import io.trijet.protocol.StartRequest.Policy;
import io.trijet.protocol.StartRequest.Wish;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.storage.index.QueueKey;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;

/// Learns a group's start policy from its client. Owned by the shard's lane.
///
/// A remoting client never sends its policy. It applies it after the response "not found", by asking at once for the
/// queue's end or for the offset of a time. Those requests name no group, so they are matched by connection and queue.
public final class PolicyQuestions implements Feature {
    /// The maximum number of open questions. A client whose question finds no room is asked again later.
    private static final Tunable MAX_OPEN = new Tunable("PolicyQuestions.MAX_OPEN", 4096, 64);

    private static final long OPEN_NANOS = 3_000_000_000L;
    /// The estimated heap size of a question, including names of the usual maximum length.
    private static final int QUESTION_BYTES = 700;

    private record Asked(Address client, QueueKey queue) {}

    /// `group` is empty if the client was asked for several groups, so that its answer belongs to any of them.
    private record Question(Optional<String> group, long end, long askedNanos) {}

    private final ShardContext context;
    private final GroupStarts starts;
    private final MemoryAccount memory;
    private final SequencedMap<Asked, Question> open = new LinkedHashMap<>();

    public PolicyQuestions(ShardContext context, GroupStarts starts) {
        this.context = context;
        this.starts = starts;
        memory = context.memory().open(MemoryShare.CLIENTS);
    }

    /// Called when a client is told that its group has no offset in the queue, because `start` is not decided.
    public void asked(Address client, String group, QueueKey queue, ShardStart start) {
        var earlier = take(client, queue);
        if (!starts.hasMembers(group) || open.size() >= context.tuned(MAX_OPEN) || !memory.hasRoom(QUESTION_BYTES))
            return;
        var named = Optional.of(group);
        boolean isAmbiguous =
                earlier.filter(question -> !question.group.equals(named)).isPresent();
        long end = starts.offsetIn(queue, start);
        open.put(new Asked(client, queue), new Question(isAmbiguous ? Optional.empty() : named, end, now()));
        account();
    }

    /// Called when a client asks for the queue's end. If that shows its group's policy, returns the offset that it
    /// must get instead: the end when the group first subscribed.
    public OptionalLong wantsEnd(Address client, QueueKey queue) {
        var question = take(client, queue).filter(known -> known.group.isPresent());
        question.ifPresent(known -> decide(known, queue, Policy.END, 0));
        return question.map(known -> OptionalLong.of(known.end)).orElse(OptionalLong.empty());
    }

    /// Called when a client asks for the queue's first offset at or after a time.
    public void wantsTime(Address client, QueueKey queue, long millis) {
        take(client, queue).ifPresent(question -> decide(question, queue, Policy.TIME, millis));
    }

    /// Called when a client asks for the queue's oldest offset. It is about to seek, so its next request for the end
    /// shows no policy.
    public void wantsOldest(Address client, QueueKey queue) {
        var _ = take(client, queue);
    }

    private void decide(Question question, QueueKey queue, Policy policy, long millis) {
        var asker = question.group.filter(group -> starts.showsPolicy(group, queue.topic()));
        asker.ifPresent(group -> starts.find(
                new Wish(group, queue.topic(), policy, millis),
                false,
                start -> start.ifPresent(known -> starts.adopt(group, queue.topic(), known))));
    }

    private Optional<Question> take(Address client, QueueKey queue) {
        if (open.isEmpty()) return Optional.empty();
        var question = Optional.ofNullable(open.remove(new Asked(client, queue)));
        account();
        return question.filter(this::isOpen);
    }

    @Override
    public void everySecond() {
        while (!open.isEmpty() && !isOpen(open.firstEntry().getValue())) open.pollFirstEntry();
        account();
    }

    private boolean isOpen(Question question) {
        return now() - question.askedNanos < OPEN_NANOS;
    }

    private long now() {
        return context.clock().nanos();
    }

    private void account() {
        memory.set((long) QUESTION_BYTES * open.size());
    }
}
