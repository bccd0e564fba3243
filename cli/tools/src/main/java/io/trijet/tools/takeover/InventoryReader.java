// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.mirror.DeadLetterCopier;
import io.trijet.protocol.CatalogPages;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Names;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ErrorResponse;
import io.trijet.tools.wire.SystemNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reads the inventory from the brokers of an old cluster. `ours` are the broker names of the cluster that takes over,
/// which may be registered with the same name servers.
public record InventoryReader(RemoteCluster cluster, Set<String> ours) {
    private static final String GROUP = "consumerGroup";
    /// The runtime statistic that counts undecided transactions. Only Trijet brokers report it.
    private static final String UNDECIDED = "undecidedTransactions";

    public InventoryReader {
        ours = Set.copyOf(ours);
    }

    /// Returns the master address of each old broker, by name. Throws if there is no old broker, or if one has no
    /// master.
    public SortedMap<String, Address> oldLeaders() throws Failure {
        var masters = requireBrokers();
        return masters.of(masters.names());
    }

    MasterTable masters() throws Failure {
        return new MasterTable(cluster.registrations().stream()
                .filter(entry -> !ours.contains(entry.brokerName()))
                .toList());
    }

    /// Returns the current masters, or throws if no old broker is registered.
    MasterTable requireBrokers() throws Failure {
        var masters = masters();
        if (masters.names().isEmpty())
            throw new Failure(
                    ExitCode.NO,
                    "name server " + cluster.nameServers().getFirst() + " knows no broker of another cluster",
                    "--from is the old cluster, --namesrv is this one");
        return masters;
    }

    Inventory read() throws Failure {
        return read(oldLeaders());
    }

    Inventory read(SortedMap<String, Address> leaders) throws Failure {
        var brokers = new ArrayList<BrokerInventory>();
        for (var leader : leaders.entrySet()) brokers.add(broker(leader.getKey(), leader.getValue()));
        var groups = new TreeSet<String>();
        for (var broker : brokers) groups.addAll(broker.groups().keySet());
        var consumers = new ArrayList<ConsumerInventory>();
        for (var group : groups) consumers.add(consumer(group, leaders));
        var users = new OldUsers(cluster, leaders.values());
        return new Inventory(brokers, consumers, producers(leaders), users.users(), users.acls());
    }

    private BrokerInventory broker(String name, Address address) throws Failure {
        var statics = new TreeSet<String>();
        var all = allTopics(address, statics);
        var topics = withoutSystem(address, all);
        var groups = groups(address);
        var runtime = KvTable.fromJson(cluster.ask(address, RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE))
                .table();
        long undecided = undecided(address, runtime);
        if (!runtime.containsKey(UNDECIDED))
            runtime = new PendingMessages(cluster, address).withAllDelayLevels(runtime);
        return new BrokerInventory(
                name, address, topics, statics, groups, runtime, undecided, deadLetters(address, all.keySet()));
    }

    /// Returns the number of undecided transactions. Trijet reports it directly; for RocketMQ it is the backlog of
    /// half messages.
    private long undecided(Address address, Map<String, String> runtime) throws Failure {
        var reported = runtime.getOrDefault(UNDECIDED, "");
        if (reported.matches("[0-9]{1,18}")) return Long.parseLong(reported);
        if (runtime.containsKey("refusals"))
            throw new Failure(
                    ExitCode.REJECTED, address + " does not report its undecided transactions", "upgrade that node");
        var lag = lag(address, SystemNames.TRANSACTION_GROUP).get(Names.HALF_TOPIC);
        return lag == null ? new PendingMessages(cluster, address).halfMessages() : lag;
    }

    /// Returns the number of dead letters not yet copied, for each group that has any.
    private SortedMap<String, Long> deadLetters(Address address, Set<String> topics) throws Failure {
        var counts = new TreeMap<String, Long>();
        for (var topic : topics) {
            if (!Names.isDeadLetterTopic(topic)) continue;
            var queues = ifPresent(
                            ResponseCode.TOPIC_NOT_EXIST,
                            () -> cluster.ask(address, RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", topic)))
                    .map(TopicStats::fromJson)
                    .map(TopicStats::queues)
                    .orElse(new TreeMap<>());
            for (var queue : queues.entrySet()) {
                var range = queue.getValue();
                long first = DeadLetterCopier.firstUncopied(
                        copiedTo(address, queue.getKey()), range.minOffset(), range.maxOffset());
                long left = range.maxOffset() - first;
                if (left > 0) counts.merge(Names.groupOf(topic).orElse(topic), left, Long::sum);
            }
        }
        return counts;
    }

    /// Returns the offset up to which a dead-letter queue has been copied, or 0 if the broker reports none.
    private long copiedTo(Address address, MessageQueue queue) throws Failure {
        var fields = Fields.builder()
                .add(GROUP, DeadLetterCopier.GROUP)
                .add("topic", queue.topic())
                .add("queueId", queue.queueId())
                .add("setZeroIfNotFound", false)
                .build();
        return ifSupported(() -> cluster.send(address, RequestCode.QUERY_CONSUMER_OFFSET, fields))
                .map(answer -> answer.fields().get("offset"))
                .map(Long::parseLong)
                .orElse(0L);
    }

    /// Returns the settings of each old broker.
    List<Map<String, String>> settings() throws Failure {
        var each = new ArrayList<Map<String, String>>();
        for (var address : oldLeaders().values()) each.add(cluster.settings(address));
        return each;
    }

    /// Returns a reader for one shard of the Trijet cluster instead of the old brokers. Used to watch that shard
    /// drain when a migration is rolled back.
    static InventoryReader ofOwn(RemoteCluster own, String broker) throws Failure {
        var others = own.registrations().stream()
                .map(BrokerAddresses::brokerName)
                .collect(Collectors.toCollection(HashSet::new));
        others.remove(broker);
        return new InventoryReader(
                new RemoteCluster(own.nameServers(), own.caller(), Fields.of("bname", broker)), others);
    }

    /// Returns a broker's topics, excluding system topics.
    Collection<TopicConfig> topics(Address address) throws Failure {
        return withoutSystem(address, allTopics(address, new TreeSet<>())).values();
    }

    Optional<TopicConfig> topic(Address address, String name) throws Failure {
        return topics(address).stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    /// Returns all topics of a broker. Adds the static topics, whose queues are mapped to other brokers, to
    /// `statics`.
    private SortedMap<String, JsonObject> allTopics(Address address, Set<String> statics) throws Failure {
        return pages(
                address,
                CatalogPages.Table.TOPICS,
                body -> body.object("topicQueueMappingDetailMap")
                        .ifPresent(table -> table.members()
                                .forEach(member -> statics.add(JsonObject.asText("a topic", member.key())))));
    }

    private SortedMap<String, TopicConfig> withoutSystem(Address address, SortedMap<String, JsonObject> read)
            throws Failure {
        var system = system(address);
        var topics = new TreeMap<String, TopicConfig>();
        read.forEach((topic, config) -> {
            boolean isSystem = system.contains(topic)
                    || Names.isSystemTopic(topic)
                    || Names.groupOf(topic).isPresent()
                    || topic.endsWith(Names.REPLY_SUFFIX);
            if (!isSystem) topics.put(topic, TopicConfig.fromJson(config));
        });
        return topics;
    }

    private SortedMap<String, JsonObject> groups(Address address) throws Failure {
        var groups = pages(address, CatalogPages.Table.GROUPS, _ -> {});
        groups.keySet().removeIf(SystemNames::isGroup);
        return groups;
    }

    /// Returns each group's lag for the topic on the given masters, omitting groups without lag.
    TreeMap<String, Long> lagOf(String topic, Collection<Address> masters) throws Failure {
        var missing = new TreeMap<String, Long>();
        for (var address : masters)
            for (var group : groups(address).keySet())
                missing.merge(group, lag(address, group).getOrDefault(topic, 0L), Long::sum);
        missing.values().removeIf(lag -> lag == 0);
        return missing;
    }

    private Set<String> system(Address address) throws Failure {
        var list = cluster.ask(address, RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER, Fields.NONE);
        return new HashSet<>(NameList.fromJson("topicList", list).names());
    }

    private SortedMap<String, JsonObject> pages(
            Address address, CatalogPages.Table table, Consumer<JsonObject> eachBody) throws Failure {
        var pages = new CatalogPages(table);
        while (!pages.isComplete())
            eachBody.accept(pages.add(
                    cluster.send(address, table.code(), pages.nextRequest().build())));
        return pages.entries(entry -> JsonObject.asObject("an entry", entry));
    }

    private ConsumerInventory consumer(String group, SortedMap<String, Address> leaders) throws Failure {
        var clients = new TreeMap<String, ClientConnection>();
        var topics = new TreeSet<String>();
        var lag = new TreeMap<String, Long>();
        double rate = 0;
        boolean isOrderly = false;
        boolean broadcasts = false;
        for (var leader : leaders.entrySet()) {
            var address = leader.getValue();
            var connected = connections(address, group);
            for (var client : connected.connections()) clients.putIfAbsent(client.clientId(), client);
            connected.subscriptions().stream()
                    .map(Subscription::topic)
                    .filter(topic -> !Names.isRetryTopic(topic))
                    .forEach(topics::add);
            broadcasts |= connected.model() == MessageModel.BROADCASTING;
            if (!isOrderly && !connected.connections().isEmpty())
                isOrderly = isOrderly(address, group, connected.connections().getFirst());
            var stats = stats(address, group);
            rate += stats.consumeTps();
            long missing = stats.queues().values().stream()
                    .mapToLong(queue -> queue.countFrom(queue.oldestOffset()))
                    .sum();
            lag.put(leader.getKey(), missing);
        }
        // Broadcasting consumers store their offsets locally, so the lag that a broker reports for them never
        // decreases.
        if (broadcasts) lag.clear();
        return new ConsumerInventory(group, List.copyOf(clients.values()), topics, isOrderly, broadcasts, lag, rate);
    }

    /// Returns the group's consumer connections, which are empty if no consumer is online.
    private ConsumerConnections connections(Address address, String group) throws Failure {
        var fields = Fields.of(GROUP, group);
        return ifPresent(
                        ResponseCode.CONSUMER_NOT_ONLINE,
                        () -> cluster.ask(address, RequestCode.GET_CONSUMER_CONNECTION_LIST, fields))
                .map(ConsumerConnections::fromJson)
                .orElseGet(
                        () -> ConsumerConnections.fromJson(JsonObject.builder().build()));
    }

    /// Returns whether the client reports that it consumes in order; false if it does not respond.
    private boolean isOrderly(Address address, String group, ClientConnection client) throws Failure {
        var fields = Fields.builder()
                .add(GROUP, group)
                .add("clientId", client.clientId())
                .add("jstackEnable", false)
                .build();
        return ifSupported(() -> cluster.ask(address, RequestCode.GET_CONSUMER_RUNNING_INFO, fields))
                .map(info -> JsonObject.asObject("running info", info).table("properties"))
                .map(properties -> Boolean.parseBoolean(properties.getOrDefault("PROP_CONSUMEORDERLY", "false")))
                .orElse(false);
    }

    /// Returns the group's lag on one broker, by topic.
    SortedMap<String, Long> lag(Address address, String group) throws Failure {
        return stats(address, group).queues().entrySet().stream()
                .collect(Collectors.toMap(
                        queue -> queue.getKey().topic(),
                        queue -> queue.getValue().countFrom(queue.getValue().consumerOffset()),
                        Long::sum,
                        TreeMap::new));
    }

    private ConsumeStats stats(Address address, String group) throws Failure {
        return ifPresent(
                        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                        () -> cluster.ask(address, RequestCode.GET_CONSUME_STATS, Fields.of(GROUP, group)))
                .map(ConsumeStats::fromJson)
                .orElseGet(() -> new ConsumeStats(new TreeMap<>(), 0));
    }

    /// Returns the connected producers by producer group. Skips brokers too old to report them.
    private SortedMap<String, List<ClientConnection>> producers(SortedMap<String, Address> leaders) throws Failure {
        var producers = new TreeMap<String, List<ClientConnection>>();
        for (var address : leaders.values()) {
            var reported = ifSupported(() -> cluster.ask(address, RequestCode.GET_ALL_PRODUCER_INFO, Fields.NONE));
            if (reported.isEmpty()) continue;
            var groups = JsonObject.asObject("producers", reported.get())
                    .object("data")
                    .map(JsonObject::members)
                    .orElse(List.of());
            for (var group : groups) {
                var name = JsonObject.asText("a producer group", group.key());
                var one = JsonObject.builder().put("clients", group.value()).build();
                if (!SystemNames.isGroup(name))
                    producers.putIfAbsent(name, one.list("clients", ClientConnection::fromJson));
            }
        }
        return producers;
    }

    /// A read-only request to a broker or name server.
    @FunctionalInterface
    interface Query<T> {
        T ask() throws Failure;
    }

    /// Runs a query that not every broker or client supports. Returns empty after an error response, unless the
    /// broker is busy or denies permission: RocketMQ reports a missing feature with a general error code.
    static <T> Optional<T> ifSupported(Query<T> query) throws Failure {
        try {
            return Optional.of(query.ask());
        } catch (ErrorResponse e) {
            if (isTransient(e) || e.responseCode() == ResponseCode.NO_PERMISSION) throw e;
            return Optional.empty();
        }
    }

    /// Runs a query, and returns empty if the response code is `notFoundCode`. Any other error is thrown, because
    /// it does not prove that the resource is absent.
    static <T> Optional<T> ifPresent(int notFoundCode, Query<T> query) throws Failure {
        try {
            return Optional.of(query.ask());
        } catch (ErrorResponse e) {
            if (e.responseCode() != notFoundCode) throw e;
            return Optional.empty();
        }
    }

    /// Returns whether the failure is transient, so that a retry may succeed.
    static boolean isTransient(Failure failure) {
        return failure.code() == ExitCode.UNREACHABLE || failure.code() == ExitCode.TRY_AGAIN;
    }
}
