// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

/// Why a consumer group is not owed a topic in which it still has offsets.
public enum Departure {
    /// The group has run without using those offsets: it broadcasts, or subscribes only to other topics.
    UNSUBSCRIBED,
    /// The group was deleted. That tells it from a group that consumes without having been created.
    GROUP_DELETED
}
