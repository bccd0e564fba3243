// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.TransactionLimits;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node sends to clients that have not asked for it, with two teams that share their groups' names.
final class PushPermissionsTest {
    private static final Credentials ADMIN = new Credentials("admin", "first-secret");
    private static final Credentials OWNER = new Credentials("owner", "secret-of-owner");
    private static final Credentials OTHER = new Credentials("other", "secret-of-other");
    private static final String TOPIC = "payments";
    private static final String GROUP = "shared";
    private static final int MAX_CHECKS = 4;

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT,
            3,
            settings -> settings.with(new AccessSettings(
                            AccessMode.ENFORCING, UserSecrets.sealedWith(new byte[32]), Optional.of(ADMIN), false, 10))
                    .with(new TransactionLimits(Duration.ofSeconds(2), Duration.ofSeconds(1), MAX_CHECKS)));

    /// Whether node 2 reports its clients as a version does that does not name their users.
    private boolean omitsUsers;

    /// The ways to take a user's access away.
    enum Revocation {
        POLICY,
        DISABLED,
        DELETED,
        NEW_SECRET
    }

    @BeforeEach
    void start() {
        cluster.opener = ReplicationFactory::open;
        cluster.node(2).surroundings = LosingNetwork.rewriting(
                NodeConfig.CLIENTS_CHANNEL, text -> omitsUsers ? text.replace("\"user\"", "\"unknown\"") : text);
        cluster.start();
        cluster.until(
                () -> IntStream.range(0, 3).allMatch(node -> client(node, ADMIN).mayListUsers()));
        assertThat(cluster.node(0).leads(0)).isTrue();
        for (var user : List.of(OWNER, OTHER)) {
            put(RequestCode.AUTH_CREATE_USER, user, true);
            policy(user, "Group:" + GROUP, "Allow", "Sub");
        }
        policy(OWNER, "Topic:" + TOPIC, "Allow", "Pub", "Sub");
    }

    private TestClient client(int node, Credentials user) {
        var client = new TestClient(cluster, cluster.node(node));
        client.user = user;
        return client;
    }

    private static Frame succeeded(Frame answer) {
        assertThat(answer.code()).as(answer.remark()).isZero();
        return answer;
    }

    private void put(int code, Credentials user, boolean isEnabled) {
        var info = new UserInfo(user.user(), Optional.of(user.secret()), Optional.of(false), Optional.of(isEnabled));
        succeeded(client(0, ADMIN).ask(code, Fields.of("username", user.user()), info.encode()));
    }

    private void policy(Credentials user, String resource, String decision, String... actions) {
        var entry = AclInfo.entry(resource, List.of(actions), List.of(), decision);
        var acl = new AclInfo(new Acl(user.user(), List.of(entry), List.of()));
        succeeded(client(0, ADMIN)
                .ask(RequestCode.AUTH_CREATE_ACL, Fields.of("subject", AclInfo.subjectOf(user.user())), acl.encode()));
    }

    private void revokeOwner(Revocation how) {
        switch (how) {
            case POLICY -> {
                policy(OWNER, "Topic:" + TOPIC, "Deny", "All");
                policy(OWNER, "Group:" + GROUP, "Deny", "All");
            }
            case DISABLED -> put(RequestCode.AUTH_UPDATE_USER, OWNER, false);
            case DELETED ->
                succeeded(client(0, ADMIN).ask(RequestCode.AUTH_DELETE_USER, Fields.of("username", OWNER.user())));
            case NEW_SECRET -> put(RequestCode.AUTH_UPDATE_USER, new Credentials(OWNER.user(), "replaced"), true);
        }
    }

    /// A producer and consumer, whose client id is the name of its user.
    private TestClient member(int node, Credentials user) {
        return member(node, user, user.user());
    }

    private TestClient member(int node, Credentials user, String clientId) {
        var client = client(node, user);
        var consumer = new ConsumerRegistration(
                GROUP,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                List.of());
        succeeded(client.ask(
                RequestCode.HEART_BEAT,
                Fields.NONE,
                new Heartbeat(clientId, List.of(GROUP), List.of(consumer), 0, false).encode()));
        cluster.pass(Duration.ofMillis(100));
        return client;
    }

    /// Lets more time pass than all its checks take.
    private void leaveUndecided() {
        var sender = client(0, ADMIN);
        var half = MessageProperties.of(
                Map.of(PropertyNames.TRANSACTION_PREPARED, "true", PropertyNames.PRODUCER_GROUP, GROUP));
        succeeded(sender.await(sender.sendMessage(TOPIC, 0, "confidential", half)));
        cluster.pass(Duration.ofSeconds(14));
    }

    private List<Frame> pushes(TestClient client, int code) {
        cluster.pass(Duration.ofMillis(100));
        return client.pushes.stream().filter(push -> push.code() == code).toList();
    }

    private List<Frame> checks(TestClient client) {
        return pushes(client, RequestCode.CHECK_TRANSACTION_STATE);
    }

    private long countedChecks() {
        return cluster.node(0).count(BrokerMetric.TRANSACTION_CHECKS);
    }

    private Fields resending(String topic, Credentials to) {
        var id = TestClient.field(succeeded(client(0, ADMIN).sendMessage(topic, "confidential")), "msgId");
        cluster.pass(Duration.ofMillis(200));
        return Fields.of("consumerGroup", GROUP, "clientId", to.user(), "msgId", id);
    }

    private static Fields replyingTo(String clientId) {
        return TestClient.sendFields(
                "trijet_REPLY_TOPIC", 0, MessageProperties.NONE.with(PropertyNames.REPLY_TO_CLIENT, clientId));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 0", "1, 1", "1, 2"})
    void every_check_goes_to_the_producer_that_may_publish_to_the_topic(int nodeOfOwner, int nodeOfOther) {
        policy(OTHER, "Topic:" + TOPIC, "Allow", "Sub");
        var other = member(nodeOfOther, OTHER);
        var owner = member(nodeOfOwner, OWNER);

        leaveUndecided();

        assertThat(checks(other)).isEmpty();
        assertThat(checks(owner)).hasSize(MAX_CHECKS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void checks_do_not_count_while_only_another_teams_producer_is_connected(int node) {
        var other = member(node, OTHER);

        leaveUndecided();

        assertThat(countedChecks()).isZero();
        assertThat(cluster.node(0).count(BrokerMetric.TRANSACTION_CHECKS_UNHEARD))
                .isPositive();
        var owner = member(2, OWNER);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(checks(owner)).isNotEmpty();
        assertThat(checks(other)).isEmpty();
    }

    @Test
    void a_node_that_reports_no_users_routes_checks_itself_and_they_are_not_counted() {
        omitsUsers = true;
        var other = member(2, OTHER);
        var owner = member(2, OWNER);

        leaveUndecided();

        assertThat(checks(owner)).isNotEmpty();
        assertThat(checks(other)).isEmpty();
        assertThat(countedChecks()).isZero();
    }

    @Test
    void a_node_that_names_no_users_gets_no_check_while_a_permitted_producer_is_known() {
        omitsUsers = true;
        var unverified = member(2, OWNER, "second");
        var owner = member(1, OWNER);

        leaveUndecided();

        assertThat(checks(unverified)).isEmpty();
        assertThat(checks(owner)).hasSize(MAX_CHECKS);
    }

    @Test
    void a_node_that_names_no_users_gets_no_check_for_a_client_that_is_denied_elsewhere() {
        omitsUsers = true;
        member(2, OTHER);
        member(1, OTHER);

        leaveUndecided();

        assertThat(cluster.node(2).count(BrokerMetric.TRANSACTION_CHECKS_UNHEARD))
                .isZero();
        assertThat(cluster.node(0).count(BrokerMetric.TRANSACTION_CHECKS_UNHEARD))
                .isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void a_registered_client_gets_nothing_once_its_access_is_revoked(Revocation how) {
        var owner = member(1, OWNER);
        assertThat(pushes(owner, RequestCode.NOTIFY_CONSUMER_IDS_CHANGED)).isNotEmpty();
        owner.pushes.clear();
        revokeOwner(how);

        var tool = client(1, ADMIN);
        int resent = tool.send(RequestCode.CONSUME_MESSAGE_DIRECTLY, resending(TOPIC, OWNER));
        int asked = tool.send(
                RequestCode.GET_CONSUMER_RUNNING_INFO, Fields.of("consumerGroup", GROUP, "clientId", "owner"));
        tool.send(RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS, Fields.of("group", GROUP, "topic", TOPIC));
        if (how != Revocation.POLICY) tool.send(RequestCode.SEND_REPLY_MESSAGE_V2, replyingTo("owner"));
        member(0, OTHER);
        leaveUndecided();

        assertThat(owner.pushes).isEmpty();
        assertThat(countedChecks()).isZero();
        assertThat(List.of(tool.answer(resent).code(), tool.answer(asked).code()))
                .containsOnly(ResponseCode.NO_PERMISSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_message_is_resent_only_to_a_consumer_of_its_topic_and_without_the_tools_signature(int node) {
        var owner = member(node, OWNER);
        var other = member(node, OTHER);
        var tool = client(0, ADMIN);

        tool.send(RequestCode.CONSUME_MESSAGE_DIRECTLY, resending(TOPIC, OWNER));
        int denied = tool.send(RequestCode.CONSUME_MESSAGE_DIRECTLY, resending(TOPIC, OTHER));

        assertThat(pushes(owner, RequestCode.CONSUME_MESSAGE_DIRECTLY))
                .singleElement()
                .satisfies(push -> {
                    assertThat(push.fields().get("Signature")).isNull();
                    assertThat(push.fields().get("AccessKey")).isNull();
                });
        assertThat(pushes(other, RequestCode.CONSUME_MESSAGE_DIRECTLY)).isEmpty();
        assertThat(tool.await(denied).remark()).contains("User:other has no permission to access Topic:payments");
    }

    @Test
    void a_consumer_may_be_resent_the_dead_letters_of_its_own_group_only() {
        var owner = member(0, OWNER);
        var tool = client(0, ADMIN);

        for (var group : List.of(GROUP, "foreign"))
            tool.send(RequestCode.CONSUME_MESSAGE_DIRECTLY, resending(Names.deadLetterTopic(group), OWNER));

        assertThat(pushes(owner, RequestCode.CONSUME_MESSAGE_DIRECTLY))
                .extracting(push -> MessageCodec.topic(push.body(), 0))
                .containsExactly(Names.deadLetterTopic(GROUP));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 0", "1, 2"})
    void a_reply_is_rejected_while_two_users_claim_the_requesters_client_id(int nodeOfOwner, int nodeOfOther) {
        var other = member(nodeOfOther, OTHER, "owner");
        var owner = member(nodeOfOwner, OWNER);
        var responder = client(0, ADMIN);

        var ambiguous = responder.ask(RequestCode.SEND_REPLY_MESSAGE_V2, replyingTo("owner"));
        assertThat(ambiguous.code()).isEqualTo(ResponseCode.NO_PERMISSION);

        put(RequestCode.AUTH_UPDATE_USER, OTHER, false);
        cluster.pass(Duration.ofMillis(200));
        responder.send(RequestCode.SEND_REPLY_MESSAGE_V2, replyingTo("owner"));
        assertThat(pushes(owner, RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT)).hasSize(1);
        assertThat(pushes(other, RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "2, false", "0, true", "2, true"})
    void a_waiting_pop_gives_a_revoked_user_nothing(int node, boolean changesLeader) {
        succeeded(client(0, ADMIN).sendMessage(TOPIC, "first"));
        var owner = member(node, OWNER);
        var pop = Fields.builder()
                .add("consumerGroup", GROUP)
                .add("topic", TOPIC)
                .add("queueId", 1)
                .add("maxMsgNums", 32)
                .add("invisibleTime", 60_000)
                .add("pollTime", 15_000);
        int waiting = owner.send(RequestCode.POP_MESSAGE, pop.build());
        cluster.pass(Duration.ofMillis(200));
        assertThat(owner.isAnswered(waiting)).isFalse();

        revokeOwner(Revocation.DISABLED);
        if (changesLeader) {
            cluster.node(0)
                    .broker()
                    .transfer(TestCluster.SHARD, cluster.node(1).config.self(), _ -> {});
            cluster.until(() -> cluster.node(1).leads(0));
        }
        client(1, ADMIN).sendMessage(TOPIC, 1, "confidential", MessageProperties.NONE);

        assertThat(owner.await(waiting).code()).isEqualTo(ResponseCode.NO_PERMISSION);
    }

    @Test
    void a_producer_with_the_former_secret_gets_checks_until_the_rotation_is_finished() {
        var info = new UserInfo(OWNER.user(), Optional.of("rotated"), Optional.empty(), Optional.empty());
        var fields = Fields.of("username", OWNER.user(), "overlapMillis", "300000");
        succeeded(client(0, ADMIN).ask(RequestCode.AUTH_ROTATE_SECRET, fields, info.encode()));
        var owner = member(0, OWNER);
        leaveUndecided();
        assertThat(checks(owner)).hasSize(MAX_CHECKS);

        succeeded(client(0, ADMIN).ask(RequestCode.AUTH_FINISH_ROTATION, fields));
        leaveUndecided();
        assertThat(checks(owner)).hasSize(MAX_CHECKS);
    }
}
