// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.shard.view.NodeView;
import io.trijet.shard.view.NodeView.ShardView;
import java.util.Optional;

/// The number of retained messages of a topic and their approximate size. `bytes` is empty until the size is known.
/// Pure.
record TopicVolume(long messages, Optional<Long> bytes) {
    static final TopicVolume NOTHING = new TopicVolume(0, Optional.of(0L));

    static TopicVolume of(NodeView view, String topic) {
        var sum = NOTHING;
        for (var shard : view.shards())
            for (var range : TopicPages.ranges(shard, topic).values())
                sum = sum.plus(of(shard, topic, range.maxOffset() - range.minOffset()));
        return sum;
    }

    /// Estimates the volume of a number of messages from the topic's average message size in the shard.
    static TopicVolume of(ShardView shard, String topic, long messages) {
        if (messages == 0) return NOTHING;
        var average = Optional.ofNullable(shard.messageBytes().get().get(topic));
        return new TopicVolume(messages, average.map(size -> messages * size));
    }

    TopicVolume plus(TopicVolume other) {
        return new TopicVolume(messages + other.messages, bytes.flatMap(one -> other.bytes.map(two -> one + two)));
    }
}
