// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.harness.chaos.judge.OffsetObservation;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.rounds.RepeatedTask;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Polls the leaders twice a second, as consumers do, for each consumer group's offset in each queue and for the
/// queue's end. A request without a response is retried.
final class ConsumerProgress implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ClusterAdmin admin;
    private final Targets targets;
    private final List<OffsetObservation> seen = new ArrayList<>();
    private final RepeatedTask poller = RepeatedTask.withFixedDelay(POLL_INTERVAL, "progress", this::poll);

    /// The queues and consumer groups to poll.
    record Targets(String topic, int queues, List<String> groups) {}

    private ConsumerProgress(ClusterAdmin admin, Targets targets) {
        this.admin = admin;
        this.targets = targets;
    }

    static ConsumerProgress start(String nameServers, Targets targets) throws Failure {
        var progress = new ConsumerProgress(Connections.admin(nameServers), targets);
        progress.poller.start();
        return progress;
    }

    private void poll() {
        try {
            for (var leader : admin.leaders().entrySet()) poll(leader.getKey(), leader.getValue());
        } catch (Failure e) {
            // There is no leader, which is expected during a fault.
        }
    }

    private void poll(String broker, Address leader) {
        try (var client = OwnCredentials.connect(leader, TIMEOUT)) {
            for (int queue = 0; queue < targets.queues(); queue++)
                poll(client, new QueueName(targets.topic(), broker, queue));
        } catch (IOException e) {
            // The node is down, or does not know whether it is still the leader.
        }
    }

    private void poll(RemotingClient client, QueueName queue) throws IOException {
        for (var group : targets.groups()) {
            long committed = offset(
                    client, RequestCode.QUERY_CONSUMER_OFFSET, fields(queue).add("consumerGroup", group));
            long end = offset(client, RequestCode.GET_MAX_OFFSET, fields(queue));
            if (committed >= 0 && end >= 0) note(new OffsetObservation(group, queue, committed, end));
        }
    }

    private static Fields.Builder fields(QueueName queue) {
        return Fields.builder()
                .add("topic", queue.topic())
                .add("queueId", queue.queue())
                .add("bname", queue.broker());
    }

    /// Requests an offset and returns it: 0 if none is stored, or -1 if the broker returns another error.
    private static long offset(RemotingClient client, int code, Fields.Builder fields) throws IOException {
        var answer = client.call(code, fields.build());
        if (answer.code() == ResponseCode.QUERY_NOT_FOUND) return 0;
        var offset = answer.fields().get("offset");
        return answer.code() == ResponseCode.SUCCESS && offset != null ? Long.parseLong(offset) : -1;
    }

    private synchronized void note(OffsetObservation observation) {
        seen.add(observation);
    }

    /// Returns the observations in chronological order.
    synchronized List<OffsetObservation> seen() {
        return List.copyOf(seen);
    }

    @Override
    public void close() {
        poller.close();
    }
}
