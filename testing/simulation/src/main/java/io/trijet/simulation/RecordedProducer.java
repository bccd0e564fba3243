// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.StartLedger;
import java.util.ArrayList;
import java.util.List;

/// The producing application of a `NewGroupScenario`. It retries a message until it is acknowledged, and records when
/// that was. Owned by the simulator's thread.
final class RecordedProducer {
    private static final long RETRY_MILLIS = 200;

    private final RemotingInstance client;
    private final Situations situations;
    private final List<StartLedger.Sent> acknowledged = new ArrayList<>();
    private int sentCount;
    private boolean isRepeating = true;

    RecordedProducer(RemotingInstance client, Situations situations) {
        this.client = client;
        this.situations = situations;
    }

    void send(QueueId queue) {
        attempt(queue, "m-" + sentCount++);
    }

    /// Sends to the queue about every two seconds, until `stopRepeating`.
    void sendRepeatedly(QueueId queue) {
        client.after(client.chance.nextLong(1, 4_000), () -> {
            if (!isRepeating) return;
            send(queue);
            sendRepeatedly(queue);
        });
    }

    void stopRepeating() {
        isRepeating = false;
    }

    private void attempt(QueueId queue, String id) {
        long sentNanos = client.world.nanos();
        client.channels.call(queue.broker(), ClientRequests.send(queue, id, 0, MessageProperties.NONE), response -> {
            if (ClientProcess.isSuccess(response)) {
                situations.met(Situation.SEND_ACKNOWLEDGED);
                acknowledged.add(new StartLedger.Sent(id, queue, sentNanos, client.world.nanos()));
            } else {
                client.after(RETRY_MILLIS, () -> attempt(queue, id));
            }
        });
    }

    boolean isIdle() {
        return acknowledged.size() == sentCount;
    }

    /// Returns the topic's acknowledged messages whose sends began at or after the time.
    List<StartLedger.Sent> acknowledged(String topic, long fromNanos) {
        return acknowledged.stream()
                .filter(sent -> sent.queue().topic().equals(topic) && sent.sentNanos() >= fromNanos)
                .toList();
    }

    void exit() {
        client.exit();
    }
}
