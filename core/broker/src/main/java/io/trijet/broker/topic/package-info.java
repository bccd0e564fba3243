// SPDX-License-Identifier: Apache-2.0
/// What each shard does for topics: `TopicCreator` creates one on its first send, `DeletedStateCleaner` removes the
/// state of deleted topics and groups, and `TopicStatistics` handles queries. Operators change topics through the
/// `controller` module.
@NullMarked
package io.trijet.broker.topic;

import org.jspecify.annotations.NullMarked;
