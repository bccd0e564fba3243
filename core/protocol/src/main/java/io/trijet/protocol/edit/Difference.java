// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import java.util.SortedMap;

/// One resource before and after a list of edits. The two are equal if the edits leave it unchanged.
public sealed interface Difference {
    /// Returns the key of the resource, such as `topic:orders`. It matches `Edit.resource`.
    String resource();

    SortedMap<String, ?> before();

    SortedMap<String, ?> after();

    default boolean isChange() {
        return !before().equals(after());
    }

    /// The topic's config on each shard that has it.
    record OfTopic(String name, SortedMap<String, TopicConfig> before, SortedMap<String, TopicConfig> after)
            implements Difference {
        @Override
        public String resource() {
            return "topic:" + name;
        }
    }

    /// The consumer group's config on each shard that has it.
    record OfGroup(String name, SortedMap<String, GroupConfig> before, SortedMap<String, GroupConfig> after)
            implements Difference {
        @Override
        public String resource() {
            return "group:" + name;
        }
    }

    /// The settings of a scope, or the flags, roles and policies of a user or role, by key. Never includes a
    /// secret.
    record OfValues(String resource, SortedMap<String, String> before, SortedMap<String, String> after)
            implements Difference {}
}
