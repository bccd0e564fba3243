// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// Finds messages by key, id, time, tag and SQL filter, in the log or in kept files, and compares each result with
/// what was sent.
final class SearchDrill implements Drill {
    private static final List<String> TAGS = List.of("red", "green", "blue");
    private static final int KEY_COUNT = 8;

    private record Sent(String id, String key, String tag, int price) {}

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private final List<Sent> sent = new ArrayList<>();

    SearchDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "searcher");
        queue = stage.createQueue("catalog", ClientRequests.KEPT);
    }

    @Override
    public void run() {
        recheck();
    }

    /// Sends more messages and repeats all searches, so that they span old and new files.
    @Override
    public void recheck() {
        for (int left = stage.chance.nextInt(1, 40); left > 0; left--) send();
        var stored = client.read(queue);
        expect("a pull returns all messages", stored, _ -> true);
        checkFilters();
        for (int round = 0; round < 3; round++) {
            checkKeys(stage.any(sent));
            checkId(stage.any(stored));
            checkTime(stored, stage.any(stored).storeTimestamp());
        }
    }

    private void send() {
        var chance = stage.chance;
        var message = new Sent(
                "item-" + sent.size(), "key-" + chance.nextInt(KEY_COUNT), stage.any(TAGS), chance.nextInt(100));
        var properties = MessageProperties.of(PropertyNames.KEYS, "any " + message.key)
                .with(PropertyNames.TAGS, message.tag)
                .with("price", Integer.toString(message.price));
        client.send(queue, message.id, chance.nextInt(600), properties);
        sent.add(message);
    }

    private void checkFilters() {
        var tagged = client.read(queue, Subscription.TAG, "red || blue");
        expect("a tag filter selects its messages", tagged, message -> !message.tag.equals("green"));
        int low = stage.chance.nextInt(70);
        var filter = "price BETWEEN " + low + " AND 70 OR (TAGS IN ('red') AND NOT (price < 90)) OR size IS NOT NULL";
        expect(
                "an SQL filter selects its messages",
                client.read(queue, "SQL92", filter),
                message -> (message.price >= low && message.price <= 70)
                        || (message.tag.equals("red") && message.price >= 90));
    }

    private void checkKeys(Sent wanted) {
        expect(
                "a search by key finds its messages",
                query(wanted.key, false),
                message -> message.key.equals(wanted.key));
        expect("a search by unique key finds its message", query(wanted.id, true), wanted::equals);
    }

    /// Searches by key on a random replica that has caught up, and returns the matches in queue order.
    private List<StoredMessage> query(String key, boolean isUnique) {
        var fields = Fields.builder()
                .add("bname", queue.broker())
                .add("topic", queue.topic())
                .add("key", key)
                .add("maxNum", 64)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE)
                .add("_UNIQUE_KEY_QUERY", isUnique);
        var response = client.call(caughtUpNode(), ClientRequests.of(RequestCode.QUERY_MESSAGE, fields));
        return ClientRequests.messages(response).stream()
                .sorted(Comparator.comparingLong(StoredMessage::queueOffset))
                .toList();
    }

    private SimulatedMember caughtUpNode() {
        var node = stage.any(stage.cluster.members());
        stage.await(
                "a replica indexes all messages",
                () -> SimulatedCluster.shard(node, queue.broker())
                        .map(view -> view.ranges().get(new QueueKey(queue.topic(), queue.queueId())))
                        .filter(range -> range.maxOffset() == sent.size())
                        .isPresent());
        return node;
    }

    private void checkId(StoredMessage wanted) {
        var fields = Fields.builder().add("topic", queue.topic()).add("offset", wanted.physicalOffset());
        var response = client.call(caughtUpNode(), ClientRequests.of(RequestCode.VIEW_MESSAGE_BY_ID, fields));
        stage.expect(
                "a search by id finds its message",
                BlockingClient.ids(ClientRequests.messages(response)),
                List.of(ClientRequests.id(wanted)));
    }

    private void checkTime(List<StoredMessage> stored, long millis) {
        long before = stored.stream()
                .filter(message -> message.storeTimestamp() < millis)
                .count();
        long until = stored.stream()
                .filter(message -> message.storeTimestamp() <= millis)
                .count();
        stage.expect("a search by time finds the first message", offsetAt(millis, "LOWER"), before);
        stage.expect("a search by time finds the last message", offsetAt(millis, "UPPER"), until - 1);
    }

    private long offsetAt(long millis, String boundary) {
        var fields = SimulatedConsumer.queueFields(Names.TOOLS_GROUP, queue)
                .add("timestamp", millis)
                .add("boundaryType", boundary);
        var response =
                client.succeed(queue.broker(), ClientRequests.of(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, fields));
        return SimulatedConsumer.number(response, "offset");
    }

    private void expect(String check, List<StoredMessage> found, Predicate<Sent> isWanted) {
        stage.expect(
                check,
                BlockingClient.ids(found),
                sent.stream().filter(isWanted).map(Sent::id).toList());
    }
}
