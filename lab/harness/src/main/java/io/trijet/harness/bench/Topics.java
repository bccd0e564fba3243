// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.Permission;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The topics of a load.
public final class Topics {
    private static final Duration ROUTED_WITHIN = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(20);

    private Topics() {}

    /// Creates all topics of the plan, with `queues` queues each, and waits until they have routes.
    static void create(ClusterAdmin admin, LoadPlan plan, int queues, Progress progress)
            throws Failure, InterruptedException {
        var names = plan.topicNames();
        var made = new AtomicLong();
        try (var _ = progress.begin("topics", names.size(), made::get)) {
            for (var name : names) {
                admin.createTopic(name, queues, Permission.READ_WRITE);
                made.incrementAndGet();
            }
        }
        awaitRouted(admin, names.getLast());
    }

    /// Creates one topic, and waits until it has a route.
    public static void create(ClusterAdmin admin, String name, int queues) throws Failure, InterruptedException {
        admin.createTopic(name, queues, Permission.READ_WRITE);
        awaitRouted(admin, name);
    }

    /// Waits until the topic has a route. A client that finds none would use the default topic's route, which has
    /// different queues.
    private static void awaitRouted(ClusterAdmin admin, String name) throws Failure, InterruptedException {
        Polling.retry(ROUTED_WITHIN, POLL, () -> admin.route(name));
    }
}
