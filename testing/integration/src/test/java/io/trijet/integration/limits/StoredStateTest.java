// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.limits.FillingClient.createGroups;
import static io.trijet.integration.limits.FillingClient.createTopic;
import static io.trijet.integration.limits.FillingClient.createTopics;
import static io.trijet.integration.limits.FillingClient.pull;
import static io.trijet.integration.limits.FillingClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.name.Names;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Fills one default cluster to each limit of its stored state. Offsets, locks and foreign brokers are removed again;
/// everything else accumulates, and topics come last because the other tests create some.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StoredStateTest {
    private static final int BATCH = 1_000;

    private final DefaultCluster cluster =
            DefaultCluster.start(TestCluster.raft().with("foreign-brokers", "true"));
    private final FillingClient client = new FillingClient(cluster.leader().broker());

    StoredStateTest() throws Exception {}

    @AfterEach
    void requireUnharmed() throws Exception {
        cluster.requireUnharmed();
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
        client.close();
    }

    @Test
    @Order(1)
    @Tag("limit:max-queues-per-topic")
    void a_cluster_has_topics_of_1024_queues_and_no_more() throws Exception {
        client.requireAccepted(createTopic("wide", 1_024));

        for (var wider : List.of(wide(1_025, 1_024), wide(1_024, 1_025)))
            client.requireRejected(createTopics(List.of(wider)), ResponseCode.INVALID_PARAMETER, "1024");

        for (int queue = 0; queue < 1_024; queue++) client.requireAccepted(RawClient.send("wide", queue, new byte[1]));
        TestCluster.await("the last message")
                .until(() -> client.call(pull("wide", "wide", 1_023, 0)).code() == 0);
        client.requireAccepted(1_024, queue -> pull("wide", "wide", queue, 0));
        client.requireAccepted(deleteTopic("wide"));
    }

    private static TopicConfig wide(int readQueues, int writeQueues) {
        return new TopicConfig("wide", readQueues, writeQueues, Permission.READ_WRITE, 0, false, new TreeMap<>());
    }

    @Test
    @Order(2)
    @Tag("limit:max-consumer-offsets")
    void a_broker_name_stores_250000_offsets_and_another_after_a_deletion() throws Exception {
        client.requireAccepted(createTopic("offsets", BATCH));
        client.requireAccepted(RawClient.send("offsets", 0, new byte[1]));
        client.requireAccepted(createGroups(names("reader-", 0, 251)));
        client.requireAccepted(250_000, i -> offset(RequestCode.UPDATE_CONSUMER_OFFSET, i));

        var further = offset(RequestCode.UPDATE_CONSUMER_OFFSET, 250_000);
        client.requireRejected(further, ResponseCode.SYSTEM_BUSY, "max-consumer-offsets");
        client.requireAccepted(pull("reader-250", "offsets", 0, 0));
        // The pull has stored no offset, or this commit would only update it.
        client.requireRejected(further, ResponseCode.SYSTEM_BUSY, "max-consumer-offsets");

        for (int i = 0; i < 250_000; i += BATCH - 1)
            assertThat(client.field(offset(RequestCode.QUERY_CONSUMER_OFFSET, i), "offset"))
                    .asInt()
                    .isEqualTo(i);
        client.requireAccepted(offset(RequestCode.UPDATE_CONSUMER_OFFSET, 0));
        client.requireAccepted(deleteGroup("reader-0"));
        client.requireAccepted(further);
        client.requireAccepted(deleteTopic("offsets"));
    }

    private static Frame offset(int code, int number) {
        return request(code)
                .withFields(Fields.builder()
                        .add("consumerGroup", "reader-" + number / BATCH)
                        .add("topic", "offsets")
                        .add("queueId", number % BATCH)
                        .add("commitOffset", number)
                        .build());
    }

    @Test
    @Order(3)
    @Tag("limit:max-queue-locks")
    void a_broker_name_grants_250000_locks_and_another_after_an_unlock() throws Exception {
        client.requireAccepted(createTopic("locks", 1_024));
        client.requireAccepted(createGroups(names("owner-", 0, 251)));
        for (int group = 0; group < 249; group++) awaitLocks(group, BATCH, BATCH);

        awaitLocks(249, 1_024, BATCH);
        client.requireRejected(locks(RequestCode.LOCK_BATCH_MQ, 250, 1), ResponseCode.SYSTEM_BUSY, "max-queue-locks");
        awaitLocks(0, 1_024, BATCH);

        client.requireAccepted(locks(RequestCode.UNLOCK_BATCH_MQ, 0, 1));
        awaitLocks(250, 2, 1);
        client.requireAccepted(deleteTopic("locks"));
    }

    /// A slow leader responds with the locks that are certain so far.
    private void awaitLocks(int group, int requested, int granted) {
        TestCluster.await("the locks of group " + group).untilAsserted(() -> {
            var response = client.requireAccepted(locks(RequestCode.LOCK_BATCH_MQ, group, requested));
            assertThat(LockedQueues.fromJson(Json.read(response.body())).queues())
                    .hasSize(granted);
        });
    }

    private Frame locks(int code, int group, int count) {
        var broker = cluster.nodes().plan().firstBrokerName();
        var queues = IntStream.range(0, count)
                .mapToObj(id -> new MessageQueue("locks", broker, id))
                .toList();
        return request(code, new QueueLockRequest("owner-" + group, "10.0.0.1@4711", queues).toJson());
    }

    @Test
    @Order(4)
    @Tag("limit:max-foreign-brokers")
    @Tag("limit:max-foreign-topics")
    void a_node_registers_100_foreign_brokers_with_100000_topics() throws Exception {
        try (var brokers = new FillingClient(cluster.leader().namesrv())) {
            for (int broker = 0; broker < 100; broker++) brokers.requireAccepted(register(broker, BATCH));

            brokers.requireRejected(register(100, 0), ResponseCode.SYSTEM_ERROR, "max-foreign-brokers");
            brokers.requireRejected(register(0, BATCH + 1), ResponseCode.SYSTEM_ERROR, "max-foreign-topics");

            brokers.requireAccepted(register(0, BATCH));
            assertThat(topicNames())
                    .filteredOn(name -> name.startsWith("foreign-"))
                    .hasSize(100_000);
        }
        try (var late = new FillingClient(cluster.leader().namesrv())) {
            TestCluster.await("room for a broker").untilAsserted(() -> late.requireAccepted(register(100, BATCH)));
        }
    }

    /// A node only publishes the address, and never connects to it.
    private static Frame register(int broker, int topicCount) {
        var topics =
                new TopicConfigs(topics("foreign-" + broker + "-", 0, topicCount), new DataVersion(topicCount, 0, 1));
        var body = JsonObject.builder().put("topicConfigSerializeWrapper", topics.toJson());
        return request(RequestCode.REGISTER_BROKER, body.build())
                .withFields(Fields.builder()
                        .add("clusterName", "old")
                        .add("brokerName", "old-" + broker)
                        .add("brokerId", 0)
                        .add("brokerAddr", "127.0.0.1:0")
                        .build());
    }

    @Test
    @Order(5)
    @Tag("limit:max-key-values")
    void the_name_server_stores_10000_entries_and_another_after_a_deletion() throws Exception {
        client.requireAccepted(10_000, i -> keyValue(RequestCode.PUT_KV_CONFIG, i));

        var further = keyValue(RequestCode.PUT_KV_CONFIG, 10_000);
        client.requireRejected(further, ResponseCode.SYSTEM_ERROR, "max-key-values");

        client.requireAccepted(10_000, i -> keyValue(RequestCode.GET_KV_CONFIG, i));
        client.requireAccepted(keyValue(RequestCode.PUT_KV_CONFIG, 0));
        client.requireAccepted(keyValue(RequestCode.DELETE_KV_CONFIG, 0));
        client.requireAccepted(further);
    }

    private static Frame keyValue(int code, int number) {
        return request(code, "namespace", "shop", "key", "key-" + number, "value", "value-" + number);
    }

    @Test
    @Order(6)
    @Tag("limit:max-settings")
    void a_cluster_stores_20000_settings_and_another_after_a_removal() throws Exception {
        var set = new SettingsChange(new TreeMap<>(Map.of("quota-in", "100/s")), List.of());
        client.requireAccepted(20_000, i -> change(i, set));

        client.requireRejected(change(20_000, set), ResponseCode.INVALID_PARAMETER, "max-settings");

        assertThat(ScopedSettings.fromJson(read(RequestCode.GET_SETTINGS)).scopes())
                .hasSize(20_000);
        client.requireAccepted(change(0, new SettingsChange(new TreeMap<>(), List.of("quota-in"))));
        client.requireAccepted(change(20_000, set));
    }

    private static Frame change(int topic, SettingsChange change) {
        return request(RequestCode.CHANGE_SETTINGS, change.toJson(), "scope", "topic:topic-" + topic);
    }

    @Test
    @Order(7)
    @Tag("limit:max-users")
    void a_cluster_has_10000_users_who_share_a_role_with_1000_policy_entries() throws Exception {
        client.requireAccepted(10_000, StoredStateTest::createUser);
        client.requireAccepted(allow("User:user-0", 1_000));
        client.requireAccepted(allow("Role:staff", 1_000));
        client.requireAccepted(
                10_000, i -> request(RequestCode.AUTH_GIVE_ROLES, "username", "user-" + i, "roles", "staff"));

        client.requireRejected(createUser(10_000), ResponseCode.INVALID_PARAMETER, "max-users");
        client.requireRejected(allow("User:user-0", 1_001), ResponseCode.INVALID_PARAMETER, "the maximum is 1000");
        client.requireRejected(request(RequestCode.AUTH_LIST_ACL), ResponseCode.SYSTEM_ERROR, "frame-limit");

        client.requireAccepted(request(RequestCode.AUTH_LIST_ACL, "subjectFilter", "user-999"));
        assertThat(((JsonValue.Array) read(RequestCode.AUTH_LIST_USER)).values())
                .hasSize(10_000);
        client.requireAccepted(request(RequestCode.AUTH_DELETE_USER, "username", "user-0"));
        client.requireAccepted(createUser(10_000));
    }

    private static Frame createUser(int number) {
        var user = new UserInfo("user-" + number, Optional.of("secret-" + number), Optional.empty(), Optional.empty());
        return request(RequestCode.AUTH_CREATE_USER, user.toJson(), "username", user.name());
    }

    private static Frame allow(String subject, int topicCount) {
        var entries = names("Topic:topic-", 0, topicCount).stream()
                .map(topic -> AclInfo.entry(topic, List.of("Pub"), List.of(), "Allow"))
                .toList();
        return request(
                RequestCode.AUTH_CREATE_ACL,
                new AclInfo(new Acl("any", entries, List.of())).toJson(),
                "subject",
                subject);
    }

    @Test
    @Order(8)
    @Tag("limit:max-subscription-groups")
    void a_cluster_has_20000_consumer_groups_and_another_after_a_deletion() throws Exception {
        for (int count = groupCount(); count < 20_000; count += BATCH)
            requireAcceptedForAllBrokerNames(createGroups(names("group-", count, Math.min(count + BATCH, 20_000))));

        var further = createGroups(List.of("further"));
        client.requireRejected(further, ResponseCode.SYSTEM_ERROR, "max-subscription-groups = 20000");

        assertThat(groupCount()).isEqualTo(20_000);
        requireAcceptedForAllBrokerNames(deleteGroup("group-19999"));
        client.requireAccepted(further);
    }

    /// Requests the whole list, as older tools do.
    private int groupCount() throws Exception {
        return Integer.parseInt(client.field(request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG), "totalGroupNum"));
    }

    @Test
    @Order(9)
    @Tag("limit:max-topics")
    void a_cluster_has_50000_topics_and_another_after_a_deletion() throws Exception {
        for (int count = createdTopicCount(); count < 50_000; count += BATCH)
            requireAcceptedForAllBrokerNames(createTopics(topics("topic-", count, Math.min(count + BATCH, 50_000))));

        var further = RawClient.send("further", 0, new byte[1]);
        client.requireRejected(createTopic("further", 8), ResponseCode.SYSTEM_ERROR, "max-topics is 50000");
        client.requireRejected(further, ResponseCode.SYSTEM_ERROR, "max-topics");

        assertThat(createdTopicCount()).isEqualTo(50_000);
        client.requireAccepted(request(RequestCode.GET_ALL_TOPIC_CONFIG));
        client.requireAccepted(RawClient.send("topic-49999", 0, new byte[1]));
        requireAcceptedForAllBrokerNames(deleteTopic("topic-49999"));
        client.requireAccepted(further);
    }

    private void requireAcceptedForAllBrokerNames(Frame request) throws IOException {
        for (var name : cluster.nodes().plan().brokerNames())
            client.requireAccepted(request.withFields(
                    Fields.builder().addAll(request.fields()).add("bname", name).build()));
    }

    private int createdTopicCount() throws IOException {
        return (int) topicNames().stream()
                .filter(name -> name.equals("bystander") || name.startsWith("topic-") || Names.isRetryTopic(name))
                .count();
    }

    private List<String> topicNames() throws IOException {
        return NameList.fromJson("topicList", read(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER))
                .names();
    }

    private JsonValue read(int code) throws IOException {
        return Json.read(client.requireAccepted(request(code)).body());
    }

    private static Frame deleteTopic(String name) {
        return request(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", name);
    }

    private static Frame deleteGroup(String name) {
        return request(RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName", name, "cleanOffset", "true");
    }

    private static List<TopicConfig> topics(String prefix, int from, int to) {
        return names(prefix, from, to).stream()
                .map(name -> TopicConfig.of(name, 8, Permission.READ_WRITE))
                .toList();
    }

    private static List<String> names(String prefix, int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> prefix + number).toList();
    }
}
