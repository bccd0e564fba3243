// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.simulation.checker.QueueId;
import java.util.function.BiConsumer;

/// The producing application of an `EverydayScenario`. It sends to each queue about once a second, without waiting for
/// earlier sends, and retries a message until it is acknowledged. Owned by the simulator's thread.
final class EverydayProducer {
    static final String TOPIC = "orders";
    static final int QUEUES_PER_SHARD = 2;
    private static final long RETRY_MILLIS = 200;

    private final RemotingInstance client;
    private final Situations situations;
    private final BiConsumer<String, QueueId> whenSent;
    private int sentCount;
    private boolean isSending = true;

    /// Creates the producer. `whenSent` is called at each message's first attempt.
    EverydayProducer(RemotingInstance client, Situations situations, BiConsumer<String, QueueId> whenSent) {
        this.client = client;
        this.situations = situations;
        this.whenSent = whenSent;
    }

    void start() {
        client.startProducer("producers");
        ConsumerSettings.queues(client.shards, TOPIC, QUEUES_PER_SHARD).forEach(this::sendLater);
    }

    private void sendLater(QueueId queue) {
        client.after(client.chance.nextLong(100, 2_000), () -> {
            if (!isSending) return;
            send(queue);
            sendLater(queue);
        });
    }

    /// Sends a message to one queue of each shard now, so that an event that follows meets responses in flight.
    void sendToEachShard() {
        for (var shard : client.shards) send(new QueueId(shard, TOPIC, client.chance.nextInt(QUEUES_PER_SHARD)));
    }

    private void send(QueueId queue) {
        var id = "m-" + sentCount++;
        whenSent.accept(id, queue);
        attempt(queue, ClientRequests.send(queue, id, 0, MessageProperties.NONE));
    }

    private void attempt(QueueId queue, SimulatedClient.RequestSpec request) {
        client.channels.call(queue.broker(), request, response -> {
            if (response.filter(frame -> frame.code() == ResponseCode.SUCCESS).isPresent())
                situations.met(Situation.SEND_ACKNOWLEDGED);
            else client.after(RETRY_MILLIS, () -> attempt(queue, request));
        });
    }

    /// Stops sending new messages.
    void stop() {
        isSending = false;
    }

    void exit() {
        client.exit();
    }
}
