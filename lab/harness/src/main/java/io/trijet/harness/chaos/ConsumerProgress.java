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
    private static final Duration REST = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ClusterAdmin admin;
    private final Asked asked;
    private final List<OffsetObservation> seen = new ArrayList<>();
    private final RepeatedTask looks = RepeatedTask.resting(REST, "progress", this::look);

    /// The queues and consumer groups to poll.
    record Asked(String topic, int queues, List<String> groups) {}

    private ConsumerProgress(ClusterAdmin admin, Asked asked) {
        this.admin = admin;
        this.asked = asked;
    }

    static ConsumerProgress start(String nameServers, Asked asked) throws Failure {
        var progress = new ConsumerProgress(Connections.admin(nameServers), asked);
        progress.looks.start();
        return progress;
    }

    private void look() {
        try {
            for (var leader : admin.leaders().entrySet()) look(leader.getKey(), leader.getValue());
        } catch (Failure e) {
            // There is no leader, which is expected during a fault.
        }
    }

    private void look(String broker, Address leader) {
        try (var client = OwnCredentials.connect(leader, PATIENCE)) {
            for (int queue = 0; queue < asked.queues(); queue++)
                look(client, new QueueName(asked.topic(), broker, queue));
        } catch (IOException e) {
            // The node is down, or does not know whether it is still the leader.
        }
    }

    private void look(RemotingClient client, QueueName queue) throws IOException {
        for (var group : asked.groups()) {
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
        var answer = client.ask(code, fields.build());
        if (answer.code() == ResponseCode.QUERY_NOT_FOUND) return 0;
        var offset = answer.fields().get("offset");
        return answer.code() == ResponseCode.SUCCESS && offset != null ? Long.parseLong(offset) : -1;
    }

    private synchronized void note(OffsetObservation look) {
        seen.add(look);
    }

    /// Returns the observations in chronological order.
    synchronized List<OffsetObservation> seen() {
        return List.copyOf(seen);
    }

    @Override
    public void close() {
        looks.close();
    }
}
