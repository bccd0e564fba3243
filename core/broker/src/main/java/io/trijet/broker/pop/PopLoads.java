// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pull.ColdBatch;
import io.trijet.broker.pull.ConsumerLoads;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Response;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.QueueKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// The messages that are being loaded into the page cache for pops. Owned by the shard's lane.
///
/// A load belongs to a group and topic, not to one pop. The pop that starts it may take cached messages from another
/// queue instead, and the group's other pops do not load the same messages again. Every completed load is reported, so
/// a pop may wait whenever its group and topic have one.
final class PopLoads {
    /// The number of messages in flight at which a group and topic start no further load.
    private static final Tunable MAX_MESSAGES = new Tunable("PopLoads.MAX_MESSAGES", 256, 1);
    /// The estimated heap size of a `Message` with its entry in a set.
    private static final int MESSAGE_BYTES = 80;

    private record Message(QueueKey queue, long queueOffset) {}

    private final ConsumerLoads loads;
    private final Consumer<PendingPop.Key> whenLoaded;
    private final int maxMessages;
    private final Map<PendingPop.Key, Set<Message>> loading = new HashMap<>();

    PopLoads(ShardContext context, Consumer<PendingPop.Key> whenLoaded) {
        this.whenLoaded = whenLoaded;
        loads = new ConsumerLoads(context);
        maxMessages = context.tuned(MAX_MESSAGES);
    }

    boolean isLoading(PendingPop pop, QueueKey queue, long queueOffset) {
        return !loading.isEmpty() && messagesOf(pop).contains(new Message(queue, queueOffset));
    }

    /// Returns false if the pop should wait for a load in flight instead of starting one at this message.
    boolean mayStart(PendingPop pop, QueueKey queue, long queueOffset) {
        return messagesOf(pop).size() < maxMessages && !isLoading(pop, queue, queueOffset);
    }

    private Set<Message> messagesOf(PendingPop pop) {
        return loading.getOrDefault(pop.key(), Set.of());
    }

    /// Starts loading a batch for the messages at `queueOffsets`. If memory is short, returns the rejection instead.
    Optional<Response> start(PendingPop.Key key, QueueKey queue, List<Long> queueOffsets, ColdBatch batch) {
        int bytes = MESSAGE_BYTES * queueOffsets.size();
        var rejection = loads.rejection(batch, bytes);
        if (rejection.isPresent()) return rejection;
        var messages =
                queueOffsets.stream().map(offset -> new Message(queue, offset)).toList();
        loads.submit(key.group(), batch, bytes, () -> loaded(key, messages));
        loading.computeIfAbsent(key, _ -> new HashSet<>()).addAll(messages);
        return Optional.empty();
    }

    private void loaded(PendingPop.Key key, List<Message> messages) {
        loading.computeIfPresent(key, (_, all) -> {
            messages.forEach(all::remove);
            return all.isEmpty() ? null : all;
        });
        whenLoaded.accept(key);
    }
}
