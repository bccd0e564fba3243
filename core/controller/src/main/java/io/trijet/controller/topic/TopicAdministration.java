// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.topic;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.catalog.CatalogDeletions;
import io.trijet.controller.catalog.ListResponses;
import io.trijet.controller.catalog.PagedList;
import io.trijet.protocol.Attributes;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.json.StepwiseEncoder;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.topic.ClusterTopics;
import io.trijet.shard.topic.FifoQueues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Creates, deletes and describes topics (17, 18, 215, 351, 21), each on the requested shard.
///
/// Owned by the first shard's lane.
public final class TopicAdministration implements Feature {
    /// A field of ours in request 17: a topic that exists is left as it is.
    public static final String IF_MISSING = "trijetIfMissing";

    private final NodeConfig config;
    private final StateMachine machine;
    private final StateProposals changes;
    private final BrokerTopics topics;
    private final ClusterTopics cluster;
    private final CatalogDeletions deletions;
    private final FeatureLevel level;
    private final PagedList<TopicConfig> pages = new PagedList<>();
    private final ListResponses lists;

    public TopicAdministration(
            ShardContext context,
            StateMachine machine,
            BrokerTopics topics,
            StateProposals changes,
            CatalogDeletions deletions,
            FeatureLevel level) {
        config = context.config();
        lists = new ListResponses(context);
        this.level = level;
        this.machine = machine;
        this.topics = topics;
        this.changes = changes;
        this.deletions = deletions;
        cluster = new ClusterTopics(config, this::catalog);
    }

    private Catalog catalog() {
        return machine.state().catalog();
    }

    private List<String> openBrokers() {
        return config.added().openAfter(machine.state().nodes(config.clusterId()));
    }

    private FifoQueues fifo() {
        return new FifoQueues(config, machine.state());
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(CatalogRequest.CreateTopic.class, this::create);
        handlers.on(
                CatalogRequest.CreateTopics.class,
                (request, exchange) -> put(request.topics(), scope(exchange), exchange));
        handlers.on(CatalogRequest.DeleteTopic.class, this::delete);
        handlers.on(CatalogRequest.DescribeTopic.class, this::describe);
        handlers.on(CatalogRequest.AllTopicConfigs.class, this::describeAll);
    }

    private BrokerScope scope(Exchange exchange) {
        return BrokerScope.of(exchange, openBrokers());
    }

    private void create(CatalogRequest.CreateTopic request, Exchange exchange) {
        var scope = scope(exchange);
        var change = TopicRules.change(request.attributes());
        if (change.isEmpty()) {
            exchange.reject(
                    ResponseCode.INVALID_PARAMETER,
                    "attributes must have the form +name=value,-name; was '" + request.attributes() + "'");
            return;
        }
        var topic = new TopicConfig(
                request.topic(),
                request.readQueues(),
                request.writeQueues(),
                request.permission(),
                request.sysFlag(),
                request.ordered(),
                change.get());
        if (exchange.request().fields().get(IF_MISSING) == null) put(List.of(topic), scope, exchange);
        else putWhereMissing(topic, exchange);
    }

    /// For a send that found no topic: each broker name that has it keeps it as it is. A FIFO topic never gets
    /// more queues this way.
    private void putWhereMissing(TopicConfig topic, Exchange exchange) {
        var without = new ArrayList<>(openBrokers());
        without.removeAll(cluster.onEach(topic.name()).keySet());
        if (without.isEmpty()) exchange.answer(Response.ok());
        else if (fifo().isFifo(topic.name()))
            exchange.reject(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "FIFO topic " + topic.name() + " has no queues on " + String.join(", ", without)
                            + ", and only an operator can add them");
        else put(List.of(topic), new BrokerScope(without, false), exchange);
    }

    /// What the request says of attributes is a change of those that the topic has: on a broker name that lacks the
    /// topic, of those that it has elsewhere.
    private void put(List<TopicConfig> wanted, BrokerScope scope, Exchange exchange) {
        var changed = new ArrayList<TopicConfig>();
        int created = topics.createdCount();
        for (var topic : wanted) {
            var each = catalog().topicOnEach(openBrokers(), topic.name());
            if (each.isEmpty()) created++;
            var inherited = TopicRules.inheritedAttributes(each);
            for (var broker : scope.names()) {
                var known = each.get(broker);
                var before = known == null ? inherited : known.attributes();
                var after = topic.withAttributes(Attributes.changed(before, topic.attributes()));
                if (exchange.rejectIfPresent(ResponseCode.INVALID_PARAMETER, fault(after, before))) return;
                each.put(broker, after);
            }
            changed.add(joined(each));
        }
        int max = config.limits().count(Limit.MAX_TOPICS);
        if (created > Math.max(max, topics.createdCount())) {
            exchange.reject(ResponseCode.SYSTEM_ERROR, "there would be " + created + " topics; max-topics is " + max);
            return;
        }
        changes.make(fifo().guarded(List.of(new StateChange.TopicsPut(changed))), exchange, Response.ok());
    }

    /// A config that all open broker names share also holds for one that is being added. That of a FIFO topic must not.
    private TopicConfig joined(SortedMap<String, TopicConfig> each) {
        var brokers = TopicConfig.isAnyFifo(each.values()) ? config.shards() : openBrokers();
        return PerBroker.join(brokers, each).orElseThrow();
    }

    private Optional<String> fault(TopicConfig topic, SortedMap<String, String> attributesBefore) {
        return TopicRules.fault(
                        topic,
                        topics.isSystem(topic.name()),
                        config.limits().count(Limit.MAX_QUEUES_PER_TOPIC),
                        config.settings().protocol())
                .or(() -> Attributes.OF_TOPIC.fault("topic " + topic.name(), attributesBefore, topic.attributes()))
                .or(() -> retentionFault(topic.attributes()))
                .or(() -> topic.hasPriorities()
                        ? level.rejection(FeatureLevel.SESSIONS, "topics with priorities")
                        : Optional.empty());
    }

    private Optional<String> retentionFault(Map<String, String> attributes) {
        boolean isOwn = Stream.of(Attributes.RESERVE_TIME, Attributes.RESERVE_SIZE)
                .map(name -> attributes.getOrDefault(name, Attributes.NOT_RESERVED))
                .anyMatch(value -> !value.equals(Attributes.NOT_RESERVED));
        return isOwn
                ? level.rejection(FeatureLevel.RETENTION, "topics with their own retention period")
                : Optional.empty();
    }

    private void delete(CatalogRequest.DeleteTopic request, Exchange exchange) {
        var scope = scope(exchange);
        if (topics.isSystem(request.topic())) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, "topic " + request.topic() + " is a system topic");
            return;
        }
        changes.free(fifo().guarded(deletions.ofTopic(request.topic(), scope)), exchange, Response.ok());
    }

    private void describe(CatalogRequest.DescribeTopic request, Exchange exchange) {
        var scope = scope(exchange);
        var found = cluster.onEach(request.topic());
        found.keySet().retainAll(scope.names());
        if (found.isEmpty()) {
            exchange.reject(ResponseCode.TOPIC_NOT_EXIST, "topic " + request.topic() + " does not exist");
        } else {
            exchange.answer(Response.ok(found.firstEntry().getValue().encode()));
        }
    }

    private void describeAll(CatalogRequest.AllTopicConfigs request, Exchange exchange) {
        var scope = scope(exchange);
        lists.respond(exchange, () -> {
            var page = pages.page(scope, catalog(), () -> cluster.all(scope), request.firstIndex(), request.pageSize());
            var body = new TopicConfigs(page.entries(), new DataVersion(topics.version(), 0, 0));
            var fields = Fields.builder().add("totalTopicNum", page.total()).build();
            return new ListResponses.Draft(fields, new StepwiseEncoder(body.toJson()));
        });
    }
}
