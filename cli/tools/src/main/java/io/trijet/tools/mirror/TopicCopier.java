// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.TopicAdmin;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;

/// Creates the source's topics at the destination with their type and retention, and tells where these differ in the
/// end. A topic that is there is never changed. One thread.
record TopicCopier(ClusterAdmin destination, Consumer<String> notes) {
    /// What fewer brokers know comes later: RocketMQ has no size, and its version 4 ignores all.
    private static final List<String> ATTRIBUTES =
            List.of(TopicConfig.MESSAGE_TYPE, Attributes.RESERVE_TIME, Attributes.RESERVE_SIZE);

    private static final Duration ROUTED_WITHIN = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(200);

    void ensure(List<TopicConfig> topics) throws Failure, InterruptedException {
        if (topics.isEmpty()) return;
        for (var topic : topics) if (!isRouted(topic.name())) create(topic);
        long deadline = System.nanoTime() + ROUTED_WITHIN.toNanos();
        for (var topic : topics) while (!isRouted(topic.name()) && System.nanoTime() - deadline < 0) Thread.sleep(POLL);
        var there = new HashMap<String, TopicConfig>();
        for (var topic : destination.topics()) there.put(topic.name(), topic);
        for (var topic : topics) compare(topic, there.getOrDefault(topic.name(), topic));
    }

    private void create(TopicConfig topic) throws Failure {
        var admin = TopicAdmin.of(destination);
        var copy = new TopicConfig(
                topic.name(),
                topic.readQueues(),
                topic.readQueues(),
                Permission.READ_WRITE,
                0,
                topic.ordered(),
                Collections.emptySortedMap());
        var attributes = ATTRIBUTES.stream()
                .filter(name -> topic.attributes().containsKey(name))
                .map(name -> "+" + name + "=" + topic.attributes().get(name))
                .toList();
        for (var broker : admin.leaders().keySet()) put(admin, broker, copy, attributes);
    }

    /// Without the last attribute, as long as the broker refuses them. One that is only busy must not get fewer.
    private static void put(TopicAdmin admin, String broker, TopicConfig topic, List<String> attributes)
            throws Failure {
        try {
            admin.put(broker, topic, String.join(",", attributes));
        } catch (Failure e) {
            if (attributes.isEmpty() || e.code() != ExitCode.REFUSED) throw e;
            put(admin, broker, topic, attributes.subList(0, attributes.size() - 1));
        }
    }

    private void compare(TopicConfig topic, TopicConfig copy) {
        for (var name : ATTRIBUTES) {
            var wanted = topic.attributes().get(name);
            var actual = copy.attributes().getOrDefault(name, "none");
            if (wanted != null && !wanted.equals(actual))
                notes.accept("warning: topic " + topic.name() + " has " + name + "=" + wanted + " at the source, but "
                        + actual + " at the destination");
        }
    }

    private boolean isRouted(String topic) throws Failure {
        try {
            return !destination.route(topic).queues().isEmpty();
        } catch (Failure e) {
            if (e.code() == ExitCode.NO) return false;
            throw e;
        }
    }
}
