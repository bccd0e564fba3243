// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.environment.Address;
import io.trijet.harness.bench.LoadPlan.Quota;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// A minimal built-in client: one connection to each leader, a window of sends in flight, and many requests per write.
/// When a connection breaks, it looks up the leader again and continues; the outcome of the sends in flight is unknown.
final class LeanLoad implements Load {
    private static final Duration GIVES_UP_AFTER = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final ClusterAdmin admin;
    private final Fields identity;
    private final long run = new SecureRandom().nextLong();

    LeanLoad(ClusterAdmin admin) {
        this(admin, Fields.NONE);
    }

    private LeanLoad(ClusterAdmin admin, Fields identity) {
        this.admin = admin;
        this.identity = identity;
    }

    /// Returns a load that sends as the given user, without signatures. The cluster must not verify them.
    static LeanLoad as(String user, ClusterAdmin admin) {
        return new LeanLoad(admin, Fields.of(RequestSignature.ACCESS_KEY, user));
    }

    /// A leader's address, and the number of queues that it has in each topic.
    private record Leader(Address address, QueueCounts queues) {}

    @Override
    public void run(LoadPlan plan, Tally tally) throws Failure, InterruptedException {
        var quota = new Quota(plan);
        int connections = leaders(plan.topicOf(0)).size();
        LoadThreads.run(connections, number -> send(plan, quota, tally, number, connections));
    }

    private void send(LoadPlan plan, Quota quota, Tally tally, int number, int connections)
            throws InterruptedException {
        long lastProgress = System.nanoTime();
        long lastTotal = -1;
        boolean isDone = false;
        while (!isDone && System.nanoTime() - lastProgress < GIVES_UP_AFTER.toNanos()) {
            try {
                var leader = leaders(plan.topicOf(0)).get(number);
                isDone = sender(plan, quota, tally, leader, Math.max(1, plan.inFlight() / connections))
                        .send(leader.address(), plan.batch());
            } catch (IOException | Failure | IndexOutOfBoundsException e) {
                tally.error(String.valueOf(e.getMessage()));
            }
            if (tally.total() != lastTotal) lastProgress = System.nanoTime();
            lastTotal = tally.total();
            if (!isDone) Thread.sleep(PAUSE);
        }
    }

    private LeanSender sender(LoadPlan plan, Quota quota, Tally tally, Leader leader, int window) {
        var body = new byte[plan.bodyBytes()];
        new Random(run).nextBytes(body);
        int rest = (int) (plan.messages() % plan.batch());
        var whole = templates(plan, leader, plan.batch(), body);
        var last = rest == 0 ? whole : templates(plan, leader, rest, body);
        return new LeanSender(quota, tally, leader.queues().brokerName(), whole, last, window, run);
    }

    private List<SendTemplate> templates(LoadPlan plan, Leader leader, int count, byte[] body) {
        var templates = new ArrayList<SendTemplate>();
        for (int queue = 0; queue < leader.queues().writeQueues(); queue++)
            for (var topic : plan.topicNames())
                templates.add(SendTemplate.of(topic, leader.queues().brokerName(), queue, count, body, identity));
        return templates;
    }

    private List<Leader> leaders(String topic) throws Failure {
        var route = admin.route(topic);
        var leaders = new ArrayList<Leader>();
        for (var queues : route.queues()) {
            for (var broker : route.brokers()) {
                var address = broker.addresses().get(0L);
                if (address != null && broker.brokerName().equals(queues.brokerName()))
                    leaders.add(new Leader(Address.parse(address), queues));
            }
        }
        if (leaders.isEmpty())
            throw new Failure(ExitCode.TRY_AGAIN, "no leader for any queue of topic " + topic, "check ./trijet status");
        return leaders;
    }

    @Override
    public String client() {
        return "lean";
    }

    @Override
    public void close() {
        // Connections live only as long as a run.
    }
}
