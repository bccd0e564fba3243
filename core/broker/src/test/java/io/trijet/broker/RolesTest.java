// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.message.MessageId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Users that may do what their roles may, on three nodes.
final class RolesTest {
    private static final Credentials ADMIN = new Credentials("admin", "first-secret");
    private static final Credentials ANN = new Credentials("ann", "her-secret");

    private final TestCluster cluster = start(FeatureLevel.NEWEST);

    private static TestCluster start(int level) {
        var access = new AccessSettings(
                AccessMode.ENFORCING, UserSecrets.sealedWith(new byte[32]), Optional.of(ADMIN), false, 1_000);
        var cluster = new TestCluster(ReplicationMode.RAFT, 3, settings -> settings.with(access));
        try {
            for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), level);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        cluster.start();
        cluster.until(() -> client(cluster, 0, ADMIN).mayListUsers());
        var ann = new UserInfo(ANN.user(), Optional.of(ANN.secret()), Optional.empty(), Optional.empty());
        var created =
                client(cluster, 0, ADMIN).ask(RequestCode.AUTH_CREATE_USER, Fields.of("username", "ann"), ann.encode());
        assertThat(created.code()).isZero();
        return cluster;
    }

    private static TestClient client(TestCluster cluster, int node, Credentials user) {
        var client = new TestClient(cluster, cluster.node(node));
        client.user = user;
        return client;
    }

    private static Frame ask(TestCluster cluster, Credentials user, int code, Fields fields) {
        return client(cluster, 0, user).ask(code, fields);
    }

    private static Frame put(TestCluster cluster, String subject, String resource, String decision) {
        var entry = AclInfo.entry(resource, List.of("Pub"), List.of(), decision);
        return client(cluster, 0, ADMIN)
                .ask(
                        RequestCode.AUTH_CREATE_ACL,
                        Fields.of("subject", subject),
                        new AclInfo(new Acl("any", List.of(entry), List.of())).encode());
    }

    private Frame give(String roles) {
        return ask(cluster, ADMIN, RequestCode.AUTH_GIVE_ROLES, Fields.of("username", "ann", "roles", roles));
    }

    private List<Integer> sends(String topic) {
        return List.of(0, 1, 2).stream()
                .map(node -> client(cluster, node, ANN).sendMessage(topic, "m").code())
                .distinct()
                .toList();
    }

    @Test
    void a_user_has_the_permissions_of_a_role_until_the_role_is_removed() {
        assertThat(put(cluster, "Role:developers", "Topic:dev-*", "Allow").code())
                .isZero();
        assertThat(sends("dev-a")).containsExactly(ResponseCode.NO_PERMISSION);
        assertThat(give("developers").code()).isZero();
        assertThat(sends("dev-a")).containsExactly(ResponseCode.SUCCESS);
        assertThat(sends("other")).containsExactly(ResponseCode.NO_PERMISSION);

        assertThat(put(cluster, "User:ann", "Topic:dev-secret", "Deny").code()).isZero();
        assertThat(sends("dev-secret"))
                .as("the narrowest resource decides")
                .containsExactly(ResponseCode.NO_PERMISSION);

        assertThat(give("").code()).isZero();
        assertThat(sends("dev-a")).containsExactly(ResponseCode.NO_PERMISSION);
    }

    @Test
    @Tag("long")
    void a_list_that_repeats_a_role_beyond_the_frame_limit_is_rejected() {
        var admin = client(cluster, 0, ADMIN);
        var entries = IntStream.range(0, 1_000)
                .mapToObj(i -> AclInfo.entry("Topic:" + "t".repeat(100) + i, List.of("Pub"), List.of(), "Allow"))
                .toList();
        admin.ask(
                RequestCode.AUTH_CREATE_ACL,
                Fields.of("subject", "Role:staff"),
                new AclInfo(new Acl("any", entries, List.of())).encode());
        for (int i = 0; i < 100; i++) {
            var user = new UserInfo("u" + i, Optional.of("secret"), Optional.empty(), Optional.empty());
            admin.ask(RequestCode.AUTH_CREATE_USER, Fields.of("username", user.name()), user.encode());
            admin.ask(RequestCode.AUTH_GIVE_ROLES, Fields.of("username", user.name(), "roles", "staff"));
        }

        assertThat(admin.ask(RequestCode.AUTH_LIST_ACL, Fields.NONE).remark()).contains("frame-limit");
        assertThat(listed(admin, Fields.of("subjectFilter", "u9"))).hasSize(11);
        assertThat(listed(admin, Fields.of("resourceFilter", "t999"))).hasSize(101);
        assertThat(listed(admin, Fields.of("ownOnly", "true"))).hasSize(1);
    }

    @Test
    void large_policies_are_described_only_within_the_memory_budget() {
        var admin = client(cluster, 0, ADMIN);
        giveLargeRoles(admin);
        var ann = Fields.of("subject", "User:ann");
        assertThat(admin.ask(RequestCode.AUTH_GET_ACL, ann).code()).isZero();

        var budget = cluster.node(0).machine.environment().memory();
        budget.open(MemoryHolder.HTTP_RESPONSES).set(budget.limitBytes(MemoryShare.REQUESTS));

        assertThat(admin.ask(RequestCode.AUTH_GET_ACL, ann).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(admin.ask(RequestCode.AUTH_LIST_ACL, Fields.NONE).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.AUTH_GET_ACL, RequestCode.AUTH_LIST_ACL})
    void other_requests_are_served_while_large_policies_are_encoded(int code) {
        var admin = client(cluster, 0, ADMIN);
        giveLargeRoles(admin);

        int policies = admin.send(code, Fields.of("subject", "User:ann"));
        int query = admin.send(RequestCode.AUTH_LIST_USER, Fields.NONE);

        assertThat(Json.write(Json.read(admin.await(policies).body()))).contains("\"role\":\"r31\"");
        admin.await(query);
        assertThat(admin.answered()).endsWith(query, policies);
    }

    /// Gives Ann more than 1 MiB of policies.
    private void giveLargeRoles(TestClient admin) {
        var sources = Collections.nCopies(2_000, "192.168.100.128/25");
        var entry = AclInfo.entry("Topic:t", List.of("Pub"), sources, "Allow");
        var policy = new AclInfo(new Acl("any", List.of(entry), List.of())).encode();
        var roles = IntStream.range(0, 32).mapToObj(i -> "r" + i).toList();
        for (var role : roles) admin.ask(RequestCode.AUTH_CREATE_ACL, Fields.of("subject", "Role:" + role), policy);
        assertThat(give(String.join(",", roles)).code()).isZero();
    }

    private static List<JsonValue> listed(TestClient admin, Fields filter) {
        return ((JsonValue.Array)
                        Json.read(admin.ask(RequestCode.AUTH_LIST_ACL, filter).body()))
                .values();
    }

    @Test
    void a_deny_in_one_role_overrides_an_allow_in_another() {
        put(cluster, "Role:one", "Topic:dev-*", "Allow");
        put(cluster, "Role:two", "Topic:dev-*", "Deny");
        assertThat(give("one,two").code()).isZero();
        assertThat(sends("dev-a")).containsExactly(ResponseCode.NO_PERMISSION);
    }

    @Test
    void rocketmq_tools_see_the_policies_that_a_user_has_through_roles() {
        put(cluster, "Role:developers", "Topic:dev-*", "Allow");
        give("developers");
        var reported = ask(cluster, ADMIN, RequestCode.AUTH_GET_ACL, Fields.of("subject", "User:ann"));
        assertThat(new String(reported.body().toArray(ValueLayout.JAVA_BYTE), UTF_8))
                .contains("\"subject\":\"User:ann\"", "Topic:dev-*", "\"role\":\"developers\"");
    }

    @Test
    void invalid_or_unauthorized_role_changes_are_rejected() {
        assertThat(give("developers").remark()).contains("role developers does not exist");
        assertThat(put(cluster, "Role:a,b", "Topic:dev-*", "Allow").remark()).contains("printable ASCII characters");
        var others = ask(
                cluster, ADMIN, RequestCode.AUTH_GIVE_ROLES, Fields.of("username", "nobody", "roles", "developers"));
        assertThat(others.code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(ask(cluster, ANN, RequestCode.AUTH_GIVE_ROLES, Fields.of("username", "ann", "roles", ""))
                        .code())
                .isEqualTo(ResponseCode.NO_PERMISSION);
    }

    @Test
    void roles_are_rejected_until_the_upgrade_is_finished() {
        var older = start(FeatureLevel.ROLES - 1);
        assertThat(put(older, "Role:developers", "Topic:dev-*", "Allow").remark())
                .contains("upgrade");
    }

    @Test
    void deleting_the_policy_for_one_resource_leaves_the_others() {
        for (var topic : List.of("Topic:a", "Topic:b"))
            assertThat(put(cluster, "User:ann", topic, "Allow").code()).isZero();

        var deleted = ask(
                cluster, ADMIN, RequestCode.AUTH_DELETE_ACL, Fields.of("subject", "User:ann", "resource", "Topic:a"));

        assertThat(deleted.code()).isZero();
        assertThat(sends("a")).containsExactly(ResponseCode.NO_PERMISSION);
        assertThat(sends("b")).containsExactly(ResponseCode.SUCCESS);
    }

    private void allow(String resource, String action) {
        var entry = AclInfo.entry(resource, List.of(action), List.of(), "Allow");
        var acl = new AclInfo(new Acl("ann", List.of(entry), List.of()));
        assertThat(client(cluster, 0, ADMIN)
                        .ask(RequestCode.AUTH_CREATE_ACL, Fields.of("subject", "User:ann"), acl.encode())
                        .code())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                RequestCode.VIEW_MESSAGE_BY_ID,
                RequestCode.CONSUMER_SEND_MSG_BACK,
                RequestCode.CONSUME_MESSAGE_DIRECTLY
            })
    void a_request_that_names_no_topic_does_not_reach_a_message_of_a_forbidden_one(int code) {
        var id = TestClient.field(client(cluster, 0, ADMIN).sendMessage("secret", "m"), "msgId");
        var offset = Long.toString(MessageId.parse(id).physicalOffset());
        var fields = Fields.of("offset", offset, "msgId", id, "group", "g", "consumerGroup", "g", "delayLevel", "1");
        allow("Group:g", "Sub");
        allow("Topic:own", "Sub");

        assertThat(ask(cluster, ANN, code, fields).code()).isEqualTo(ResponseCode.NO_PERMISSION);

        allow("Topic:*", "Sub");
        assertThat(ask(cluster, ANN, code, fields).code()).isNotEqualTo(ResponseCode.NO_PERMISSION);
    }
}
