// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayList;
import java.util.List;

/// A producer searches for the largest message that the cluster accepts, in a topic with the longest name. Every
/// accepted message must reach a consumer intact, and no rejected one may. The largest must also become a dead letter
/// of the group with the longest name. Names with one more character must be rejected.
final class LimitDrill implements Drill {
    private static final String TOPIC = DrawnNames.padded("limits", Limits.DEFAULT.topicChars());
    private static final String GROUP = DrawnNames.padded("limits", Limits.DEFAULT.groupChars());
    private static final String NOTE = "note";

    /// An upper bound on what a record holds besides the body or the note: headers, names and other properties.
    private static final int OVERHEAD_BYTES = 1024;

    @SuppressWarnings("ImmutableEnumChecker") // `MessageProperties` is immutable.
    private enum Kind {
        PLAIN(MessageProperties.NONE),
        DELAYED(Publisher.delayedBy(100)),
        TRANSACTIONAL(MessageProperties.of(PropertyNames.TRANSACTION_PREPARED, "true")
                .with(PropertyNames.PRODUCER_GROUP, GROUP));

        private final MessageProperties properties;

        Kind(MessageProperties properties) {
            this.properties = properties;
        }
    }

    /// What a consumer sees of a message.
    private record Content(String id, int bodyDigest, int noteChars) {
        static Content of(StoredMessage message) {
            int noteChars = message.properties().get(NOTE).orElse("").length();
            return new Content(ClientRequests.id(message), MessageBodies.digest(message.body()), noteChars);
        }
    }

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private final List<Content> accepted = new ArrayList<>();
    private int sentCount;

    LimitDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "limits");
        queue = stage.createQueue(TOPIC, ClientRequests.KEPT, GROUP);
        stage.create(Names.deadLetterTopic(GROUP), ClientRequests.KEPT);
    }

    @Override
    public void run() {
        checkNames();
        int recordBytes = Math.toIntExact(stage.cluster.plan().segmentBytes());
        search(false, recordBytes);
        search(true, Math.min(recordBytes, Limits.DEFAULT.propertiesBytes()));
    }

    private void checkNames() {
        var longer = new QueueId(queue.broker(), TOPIC + "x", 0);
        requireRejection("a topic name", ClientRequests.send(longer, "rejected", 8, MessageProperties.NONE));
        var group = Json.writeBytes(GroupConfig.named(GROUP + "x").toJson());
        requireRejection(
                "a group name", ClientRequests.of(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, group));
        var id = DrawnNames.padded("limits", DrawnNames.MAX_CLIENT_ID_CHARS + 1);
        var heartbeat = new Heartbeat(id, List.of(GROUP), List.of(), 0, false);
        requireRejection("a client id", ClientRequests.of(new ConsumerRequest.SendHeartbeat(heartbeat)));
    }

    private void requireRejection(String what, SimulatedClient.RequestSpec request) {
        int code = client.call(queue.broker(), request).code();
        stage.require(what + " above its limit is rejected", code != ResponseCode.SUCCESS, "success");
    }

    /// Bisects the size of the body, or of a property, for a random kind of message.
    private void search(boolean isProperty, int limitBytes) {
        var kind = stage.any(List.of(Kind.values()));
        int fitting = limitBytes - OVERHEAD_BYTES;
        int tooLarge = limitBytes;
        stage.require(
                "a message within the limits is accepted", offer(kind, isProperty, fitting), kind + " " + fitting);
        stage.require("a message above a limit is rejected", !offer(kind, isProperty, tooLarge), kind + " " + tooLarge);
        while (fitting + 1 < tooLarge) {
            int bytes = (fitting + tooLarge) / 2;
            if (offer(kind, isProperty, bytes)) fitting = bytes;
            else tooLarge = bytes;
        }
        recheck();
        deadLetterLast();
    }

    /// Sends a message, and returns true if it was accepted. Waits for its delivery.
    private boolean offer(Kind kind, boolean isProperty, int bytes) {
        var id = "limit-" + (100 + sentCount++);
        int noteChars = isProperty ? bytes : 1;
        // The text is written by hand, because `MessageProperties` cannot exceed the limit.
        var properties = NOTE + "\1" + "n".repeat(noteChars) + "\2"
                + kind.properties.with(PropertyNames.UNIQUE_KEY, id).encodedText();
        var send = ClientRequests.send(queue, id, isProperty ? 8 : bytes, kind.properties);
        var response = client.call(queue.broker(), ClientRequests.with(send, "i", properties));
        if (response.code() == ResponseCode.MESSAGE_ILLEGAL) return false;
        stage.require(
                "a send is accepted or too large",
                response.code() == ResponseCode.SUCCESS,
                String.valueOf(response.remark()));
        if (kind == Kind.TRANSACTIONAL)
            client.succeed(queue.broker(), DecisionDrill.decision(GROUP, queue, id, response, true));
        accepted.add(new Content(id, MessageBodies.digest(send.body()), noteChars));
        stage.await(
                "the largest " + kind + " messages are delivered", () -> client.maxOffset(queue) >= accepted.size());
        return true;
    }

    private void deadLetterLast() {
        var letters = new QueueId(queue.broker(), Names.deadLetterTopic(GROUP), 0);
        long before = client.maxOffset(letters);
        var largest = client.read(queue).getLast();
        var response = client.call(queue.broker(), ClientRequests.sendBack(GROUP, largest, 0));
        // A dead letter has more properties, for which a message that fills a segment leaves no room.
        boolean fillsSegment =
                largest.storedBytes() + OVERHEAD_BYTES > stage.cluster.plan().segmentBytes();
        if (fillsSegment && response.code() == ResponseCode.MESSAGE_ILLEGAL) return;
        stage.require(
                "the largest message is dead-lettered",
                response.code() == ResponseCode.SUCCESS,
                String.valueOf(response.remark()));
        stage.await("the largest dead letter is stored", () -> client.maxOffset(letters) > before);
        stage.expect(
                "the largest dead letter is intact",
                Content.of(client.read(letters).getLast()),
                accepted.getLast());
    }

    @Override
    public void recheck() {
        stage.expect(
                "the largest messages are intact",
                client.read(queue).stream().map(Content::of).toList(),
                accepted);
    }
}
