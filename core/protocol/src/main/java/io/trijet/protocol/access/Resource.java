// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import io.trijet.protocol.name.Names;

/// A topic, consumer group or cluster that a request uses (RocketMQ: `Resource`).
public record Resource(Type type, String name) {
    /// Kinds of resources.
    public enum Type {
        TOPIC("Topic"),
        GROUP("Group"),
        CLUSTER("Cluster");

        private final String text;

        Type(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    /// Returns the resource for a topic. A retry topic maps to its consumer group, which owns its messages.
    public static Resource ofTopic(String topic) {
        return Names.isRetryTopic(topic) ? ofGroup(topic) : new Resource(Type.TOPIC, topic);
    }

    /// Returns the resource for a consumer group, given its name or the name of its retry topic.
    public static Resource ofGroup(String group) {
        return new Resource(
                Type.GROUP, Names.isRetryTopic(group) ? group.substring(Names.RETRY_PREFIX.length()) : group);
    }

    public static Resource ofCluster(String cluster) {
        return new Resource(Type.CLUSTER, cluster);
    }

    /// Returns a wildcard topic resource, which only a policy for all topics matches.
    public static Resource anyTopic() {
        return new Resource(Type.TOPIC, "");
    }

    /// Returns the form used in policies, such as `Topic:orders`.
    @Override
    public String toString() {
        return type.text() + ":" + (name.isEmpty() ? "*" : name);
    }
}
