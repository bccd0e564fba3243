// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.protocol.CatalogPages;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.RequestModeSetting;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Administers the topics and groups of a cluster through its name servers and leaders, as RocketMQ's own tools do.
///
/// Each broker name has its own topics and groups, so requests go to each one, addressed by its name, which any node
/// understands.
public record ClusterAdmin(List<Address> nameServers, CallerIdentity caller) {

    /// The longest that one takes on a starved machine.
    private static final Duration ELECTION = Duration.ofSeconds(10);

    private static final Duration LOOK = Duration.ofMillis(200);
    private static final String TOPICS = "topicConfigList";
    private static final String GROUPS = "groupConfigList";
    private static final int MAX_PUT = 100;
    private static final Duration PUTS_WITHIN = Duration.ofMinutes(2);

    public ClusterAdmin {
        nameServers = List.copyOf(nameServers);
    }

    /// As this process itself.
    public ClusterAdmin(List<Address> nameServers) {
        this(nameServers, OwnCredentials.identity());
    }

    /// Who leads each broker name: the address of id 0, or a failure if one has none for longer than an election takes.
    public SortedMap<String, Address> leaders() throws Failure {
        var leaders = new TreeMap<String, Address>();
        for (var broker : ledBrokers()) leaders.put(broker.brokerName(), leaderOf(broker));
        if (leaders.isEmpty()) throw new Failure(ExitCode.TRY_AGAIN, "no broker is known", "check trijet status");
        return leaders;
    }

    /// The broker names that have no leader now.
    public List<String> leaderless() throws Failure {
        return info().ownBrokers().stream()
                .filter(broker -> !broker.addresses().containsKey(0L))
                .map(BrokerAddresses::brokerName)
                .toList();
    }

    private List<BrokerAddresses> ledBrokers() throws Failure {
        long began = System.nanoTime();
        while (true) {
            var brokers = List.copyOf(info().ownBrokers());
            boolean areLed =
                    brokers.stream().allMatch(broker -> broker.addresses().containsKey(0L));
            boolean isOver = System.nanoTime() - began > ELECTION.toNanos();
            if (areLed || isOver || Thread.currentThread().isInterrupted()) return brokers;
            LockSupport.parkNanos(LOOK.toNanos());
        }
    }

    private ClusterInfo info() throws Failure {
        return ask(nameServers, RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE, ClusterInfo::fromJson);
    }

    private static Address leaderOf(BrokerAddresses broker) throws Failure {
        var address = broker.addresses().get(0L);
        if (address == null)
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    "no leader for " + broker.brokerName(),
                    "restart its leader, or choose another with trijet promote NODE");
        return Address.parse(address);
    }

    private Address leaderOf(String broker) throws Failure {
        var leader = leaders().get(broker);
        if (leader == null) throw new Failure(ExitCode.TRY_AGAIN, "no leader for " + broker, "try again in a moment");
        return leader;
    }

    public TopicRoute route(String topic) throws Failure {
        return ask(nameServers, RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", topic), TopicRoute::fromJson);
    }

    /// Those of all broker names, by name, whatever their number: as the first has them that has them.
    public List<TopicConfig> topics() throws Failure {
        return merged(topicsByBroker());
    }

    /// Those of each broker name, by name.
    public SortedMap<String, SortedMap<String, TopicConfig>> topicsByBroker() throws Failure {
        return allPages(CatalogPages.Table.TOPICS, TopicConfig::fromJson);
    }

    /// Made, or changed to this, on one broker name: all or none.
    public void putTopics(String broker, List<TopicConfig> topics) throws Failure {
        put(broker, RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, TOPICS, topics);
    }

    /// Topics that belong to the system, by what the cluster itself says.
    public Set<String> systemTopics() throws Failure {
        var names = ask(
                nameServers,
                RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS,
                Fields.NONE,
                body -> NameList.fromJson("topicList", body));
        return Set.copyOf(names.names());
    }

    /// Made, or changed to this, on every leader.
    public void createTopic(String topic, int queues, int permission) throws Failure {
        broadcast(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                fields(TopicConfig.of(topic, queues, permission)).build(),
                Response.NO_BODY);
    }

    /// Made at once on all broker names that do not have it, as a send makes it: also while some have no leader.
    public void createMissingTopic(String topic, int queues, int permission) throws Failure {
        createMissingTopic(TopicConfig.of(topic, queues, permission));
    }

    /// The same with all its settings.
    public void createMissingTopic(TopicConfig topic) throws Failure {
        var attributes = topic.attributes().entrySet().stream()
                .map(attribute -> "+" + attribute.getKey() + "=" + attribute.getValue())
                .collect(Collectors.joining(","));
        var fields = fields(topic)
                .add("attributes", attributes)
                .add("trijetIfMissing", true)
                .build();
        var nodes = info().ownBrokers().stream()
                .flatMap(broker -> broker.addresses().values().stream())
                .map(Address::parse)
                .toList();
        ask(nodes, RequestCode.UPDATE_AND_CREATE_TOPIC, fields, ignored -> "");
    }

    static Fields.Builder fields(TopicConfig topic) {
        return Fields.builder()
                .add("topic", topic.name())
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", topic.readQueues())
                .add("writeQueueNums", topic.writeQueues())
                .add("perm", topic.permission())
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", topic.sysFlag())
                .add("order", topic.ordered());
    }

    public void deleteTopic(String topic) throws Failure {
        broadcast(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", topic), Response.NO_BODY);
        // Brokers of other clusters that are registered here may have a topic with this name, too.
        var fields = Fields.of("topic", topic, "trijetOwnBrokers", "true");
        ask(nameServers, RequestCode.DELETE_TOPIC_IN_NAMESRV, fields, ignored -> "");
    }

    /// All queues of the topic on the broker names that have it.
    public SortedMap<MessageQueue, TopicStats.QueueRange> topicStats(String topic) throws Failure {
        var admin = TopicAdmin.of(this);
        var queues = new TreeMap<MessageQueue, TopicStats.QueueRange>();
        for (var broker : admin.leaders().keySet()) {
            try {
                queues.putAll(admin.stats(broker, topic).queues());
            } catch (Failure e) {
                if (e.code() != ExitCode.NO) throw e;
            }
        }
        if (queues.isEmpty()) throw new Failure(ExitCode.NO, "topic " + topic + " does not exist", "trijet topic list");
        return queues;
    }

    /// Those of all broker names, by name, whatever their number: as the first has them that has them.
    public List<GroupConfig> groups() throws Failure {
        return merged(groupsByBroker());
    }

    /// Made, or changed to this, on one broker name: all or none.
    public void putGroups(String broker, List<GroupConfig> groups) throws Failure {
        put(broker, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, GROUPS, groups);
    }

    /// Any number of them, on every broker name. While leaders change it tries again: twice does no harm.
    public void putTopicsEverywhere(List<TopicConfig> topics) throws Failure, InterruptedException {
        putEverywhere(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, TOPICS, topics);
    }

    /// The same for groups.
    public void putGroupsEverywhere(List<GroupConfig> groups) throws Failure, InterruptedException {
        putEverywhere(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, GROUPS, groups);
    }

    private void putEverywhere(int code, String member, List<? extends JsonBody> configs)
            throws Failure, InterruptedException {
        long began = System.nanoTime();
        for (int done = 0; done < configs.size(); ) {
            var part = configs.subList(done, Math.min(configs.size(), done + MAX_PUT));
            try {
                broadcast(code, Fields.NONE, list(member, part));
                done += part.size();
                began = System.nanoTime();
            } catch (Failure e) {
                boolean mayPass = e.code() == ExitCode.UNREACHABLE || e.code() == ExitCode.TRY_AGAIN;
                if (!mayPass || System.nanoTime() - began > PUTS_WITHIN.toNanos()) throw e;
                Thread.sleep(LOOK);
            }
        }
    }

    private static MemorySegment list(String member, List<? extends JsonBody> configs) {
        return Json.writeBytes(
                JsonObject.builder().put(member, configs, JsonBody::toJson).build());
    }

    private void put(String broker, int code, String member, List<? extends JsonBody> configs) throws Failure {
        requests().success(List.of(leaderOf(broker)), code, of(broker).build(), list(member, configs));
    }

    /// Those of each broker name, by name.
    public SortedMap<String, SortedMap<String, GroupConfig>> groupsByBroker() throws Failure {
        return allPages(CatalogPages.Table.GROUPS, GroupConfig::fromJson);
    }

    public void createGroup(GroupConfig group) throws Failure {
        broadcast(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, group.encode());
    }

    /// Whether a group of the remoting protocol pulls or pops a topic.
    public void setRequestMode(RequestModeSetting setting) throws Failure {
        broadcast(RequestCode.SET_MESSAGE_REQUEST_MODE, Fields.NONE, setting.encode());
    }

    public void deleteGroup(String group, boolean cleanOffsets) throws Failure {
        var fields = Fields.builder()
                .add("groupName", group)
                .add("cleanOffset", cleanOffsets)
                .build();
        broadcast(RequestCode.DELETE_SUBSCRIPTIONGROUP, fields, Response.NO_BODY);
    }

    /// How far the group is in every queue of every broker.
    public SortedMap<MessageQueue, ConsumeStats.Progress> consumeStats(String group) throws Failure {
        var fields = Fields.of("consumerGroup", group);
        var queues = new TreeMap<MessageQueue, ConsumeStats.Progress>();
        for (var leader : leaders().values())
            queues.putAll(ask(List.of(leader), RequestCode.GET_CONSUME_STATS, fields, ConsumeStats::fromJson)
                    .queues());
        return queues;
    }

    /// Returns the client ids of the group's connected consumers.
    public List<String> members(String group) throws Failure {
        return consumers(group).stream()
                .flatMap(consumers -> consumers.connections().stream())
                .map(ClientConnection::clientId)
                .toList();
    }

    /// Returns whether the group has connected consumers in broadcast mode.
    public boolean broadcasts(String group) throws Failure {
        return consumers(group)
                .filter(consumers -> consumers.model() == MessageModel.BROADCASTING)
                .isPresent();
    }

    /// Returns the group's connections; empty only if the broker reports that no consumer is online.
    private Optional<ConsumerConnections> consumers(String group) throws Failure {
        try {
            return Optional.of(ask(
                    List.copyOf(leaders().values()),
                    RequestCode.GET_CONSUMER_CONNECTION_LIST,
                    Fields.of("consumerGroup", group),
                    ConsumerConnections::fromJson));
        } catch (ErrorResponse e) {
            if (e.responseCode() != ResponseCode.CONSUMER_NOT_ONLINE) throw e;
            return Optional.empty();
        }
    }

    /// From now on the group goes on at this offset.
    public void commit(String group, MessageQueue queue, long offset) throws Failure {
        var leader = leaderOf(queue.brokerName());
        var fields = of(queue.brokerName())
                .add("consumerGroup", group)
                .add("topic", queue.topic())
                .add("queueId", queue.queueId())
                .add("commitOffset", offset)
                .add(PullSysFlag.OFFSET_VERIFIED, true);
        ask(List.of(leader), RequestCode.UPDATE_CONSUMER_OFFSET, fields.build(), ignored -> "");
    }

    private static Fields.Builder of(String broker) {
        return Fields.builder().add("bname", broker);
    }

    private static <T> List<T> merged(SortedMap<String, SortedMap<String, T>> byBroker) {
        var all = new TreeMap<String, T>();
        for (var each : byBroker.values()) each.forEach(all::putIfAbsent);
        return List.copyOf(all.values());
    }

    private <T> SortedMap<String, SortedMap<String, T>> allPages(
            CatalogPages.Table table, Function<JsonValue, T> decode) throws Failure {
        var leaders = leaders();
        var addresses = List.copyOf(leaders.values());
        var all = new TreeMap<String, SortedMap<String, T>>();
        for (var broker : leaders.keySet()) {
            var pages = new CatalogPages(table);
            while (!pages.isComplete()) {
                var fields = pages.nextRequest().add("bname", broker).build();
                pages.add(requests().success(addresses, table.code(), fields, Response.NO_BODY));
            }
            all.put(broker, pages.entries(decode));
        }
        return all;
    }

    /// Sends the request to each broker name's leader, which applies it to that broker name.
    private void broadcast(int code, Fields fields, MemorySegment body) throws Failure {
        for (var leader : leaders().entrySet()) {
            var named = of(leader.getKey()).addAll(fields).build();
            requests().success(List.of(leader.getValue()), code, named, body);
        }
    }

    /// Sets whether this broker name is advertised to producers. Consumers keep reading from it in any case.
    public void offerToProducers(String broker, boolean isOffered) throws Failure {
        int code = isOffered ? RequestCode.ADD_WRITE_PERM_OF_BROKER : RequestCode.WIPE_WRITE_PERM_OF_BROKER;
        var fields = Fields.of("brokerName", broker);
        var answer = requests().success(nameServers, code, fields, Response.NO_BODY);
        // The number of its topics whose route has changed. Every broker name has some.
        if ("0".equals(answer.fields().get(isOffered ? "addTopicCount" : "wipeTopicCount")))
            throw new Failure(ExitCode.NO, "unknown broker name " + broker, "trijet broker list");
    }

    private <T> T ask(List<Address> addresses, int code, Fields fields, Function<JsonValue, T> read) throws Failure {
        return read.apply(requests().json(addresses, code, fields));
    }

    Requests requests() {
        return Requests.as(caller);
    }
}
