// SPDX-License-Identifier: Apache-2.0
/// Broker state as a state machine over the log's STATE records: topics, subscription groups, consumer offsets,
/// key-value entries and queue locks.
///
/// Read `StateChange` (the possible changes), `BrokerState` (their result), then `StateMachine` (when they are
/// applied). The leader applies a change when it appends it, a follower when the change is committed.
@NullMarked
package io.trijet.shard.state;

import org.jspecify.annotations.NullMarked;
