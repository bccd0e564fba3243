// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ConsolePages.ConnectedClient;
import io.trijet.api.answer.ConsolePages.ConsumedQueue;
import io.trijet.api.answer.ConsolePages.ConsumerList;
import io.trijet.api.answer.ConsolePages.ConsumerPage;
import io.trijet.api.answer.ConsolePages.ConsumerSummary;
import io.trijet.broker.log.QueuePage;
import io.trijet.broker.view.NodeView;
import io.trijet.entrance.http.ClusterQueries.Pending;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.name.Names;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Consumer groups for people: what each has yet to read, since when, and who is connected, in the whole cluster.
final class ConsumerGroups {
    private final NodeQueries node;
    private final ClusterQueries cluster;

    ConsumerGroups(NodeQueries node, ClusterQueries cluster) {
        this.node = node;
        this.cluster = cluster;
    }

    /// Queries about one group, all sent at once.
    private record Questions(
            String group, Pending<ConsumerConnections> clients, Map<String, Pending<ConsumeStats>> progress) {}

    /// A page of groups, unless asked otherwise those with the most to read first.
    ConsumerList list(ListPart part) {
        var view = node.requiredView();
        var lags = ApiViews.lags(view);
        var found = view.subscriptionGroups().stream()
                .map(group -> group.name())
                .filter(name -> name.contains(part.search()))
                .sorted(Comparator.comparingLong((String name) -> -lags.getOrDefault(name, 0L))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        var orders = new TreeMap<String, Comparator<String>>(Map.of(
                "consumer", Comparator.naturalOrder(),
                "lag", Comparator.comparingLong(name -> lags.getOrDefault(name, 0L)),
                "deadLetters",
                        Comparator.comparingLong(name -> TopicPages.messages(view, Names.deadLetterTopic(name)))));
        var shown = part.page(part.sorted(found, orders)).stream().map(name -> questions(view, name)).toList().stream()
                .map(asked -> summary(view, asked))
                .toList();
        return new ConsumerList(found.size(), shown);
    }

    private Questions questions(NodeView view, String group) {
        var fields = Fields.of("consumerGroup", group);
        var first = view.shards().getFirst().name();
        var clients =
                cluster.ask(first, RequestCode.GET_CONSUMER_CONNECTION_LIST, fields, ConsumerConnections::fromJson);
        var progress = new LinkedHashMap<String, Pending<ConsumeStats>>();
        for (var each : view.shards())
            progress.put(
                    each.name(),
                    cluster.ask(each.name(), RequestCode.GET_CONSUME_STATS, fields, ConsumeStats::fromJson));
        return new Questions(group, clients, progress);
    }

    private ConsumerSummary summary(NodeView view, Questions asked) {
        var queues = queues(asked);
        return new ConsumerSummary(
                asked.group(),
                queues.map(ConsumerGroups::lag),
                queues.flatMap(this::oldest),
                clients(asked).size(),
                TopicPages.messages(view, Names.deadLetterTopic(asked.group())));
    }

    private static List<ClientConnection> clients(Questions asked) {
        return asked.clients().await().map(ConsumerConnections::connections).orElse(List.of());
    }

    /// One queue as the group has read it.
    private record Progress(String group, QueueKey queue, ConsumeStats.Progress told) {
        long lag() {
            return Math.max(0, told.brokerOffset() - told.consumerOffset());
        }
    }

    /// Empty if a broker name did not answer: part of a sum would look like all of it.
    private static Optional<List<Progress>> queues(Questions asked) {
        var found = new ArrayList<Progress>();
        for (var entry : asked.progress().entrySet()) {
            var stats = entry.getValue().await();
            if (stats.isEmpty()) return Optional.empty();
            stats.get()
                    .queues()
                    .forEach((queue, progress) -> found.add(
                            new Progress(entry.getKey(), new QueueKey(queue.topic(), queue.queueId()), progress)));
        }
        return Optional.of(found);
    }

    private static long lag(List<Progress> queues) {
        return queues.stream().mapToLong(Progress::lag).sum();
    }

    /// When the oldest message was stored that the group has yet to read.
    private Optional<Long> oldest(List<Progress> queues) {
        return queues.stream().flatMap(queue -> waitingSince(queue).stream()).min(Comparator.naturalOrder());
    }

    private Optional<Long> waitingSince(Progress queue) {
        return queue.lag() == 0 ? Optional.empty() : storedAt(queue);
    }

    private Optional<Long> storedAt(Progress queue) {
        var wanted = new QueuePage.Wanted(
                queue.queue(), new QueuePage.Start.Offset(queue.told().oldestOffset()), false, 1);
        return cluster.page(queue.group(), wanted).messages().stream()
                .findFirst()
                .map(message -> MessageCodec.storeTimestamp(message, 0));
    }

    /// One group, queue by queue and client by client.
    ConsumerPage one(String group) {
        var view = node.requiredView();
        boolean isKnown = view.subscriptionGroups().stream()
                .anyMatch(known -> known.name().equals(group));
        if (!isKnown)
            throw new Problem(
                    404,
                    "No such group",
                    "there is no consumer group '" + group + "'",
                    "GET /v1/console/consumers lists them");
        var asked = questions(view, group);
        return new ConsumerPage(
                summary(view, asked),
                queues(asked).map(found -> found.stream().map(this::queue).toList()),
                clients(asked).stream().map(ConsumerGroups::client).toList());
    }

    private ConsumedQueue queue(Progress queue) {
        return new ConsumedQueue(
                queue.queue().topic(),
                queue.group(),
                queue.queue().queueId(),
                queue.told().oldestOffset(),
                queue.told().brokerOffset(),
                queue.lag(),
                queue.told().inFlight(),
                queue.told().retried(),
                waitingSince(queue));
    }

    private static ConnectedClient client(ClientConnection client) {
        return new ConnectedClient(
                client.clientId(), client.address(), client.language().name(), client.version());
    }
}
