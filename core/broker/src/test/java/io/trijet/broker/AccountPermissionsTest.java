// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two teams consume one topic.
final class AccountPermissionsTest {
    private static final Credentials ADMIN = new Credentials("admin", "first-secret");
    private static final Credentials TEAM = new Credentials("team", "team-secret");

    /// Returns the administrator's client.
    private static TestClient startWithTeam(String resource) {
        var access = new AccessSettings(
                AccessMode.ENFORCING, UserSecrets.sealedWith(new byte[32]), Optional.of(ADMIN), false, 10);
        var cluster = new TestCluster(ReplicationMode.SINGLE, 1, settings -> settings.with(access));
        cluster.start();
        cluster.pass(Duration.ofSeconds(5));
        var client = new TestClient(cluster, cluster.node(0));
        client.user = ADMIN;
        createTeam(client, resource);
        client.sendMessage("orders", "skipped");
        for (var group : List.of("ours", "theirs")) {
            client.ask(
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    Fields.NONE,
                    ConsumerWorld.bytes("{\"groupName\":\"" + group + "\"}"));
            client.ask(
                    RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                    Fields.of("group", group, "topic", "orders", "timestamp", "-1"));
        }

        return client;
    }

    @Test
    void a_user_that_is_deleted_while_its_query_waits_sees_no_group() {
        var client = startWithTeam("Cluster:*");
        client.send(RequestCode.AUTH_DELETE_USER, Fields.of("username", "team"));
        client.user = TEAM;

        var response = client.ask(RequestCode.GET_ACCOUNTS, Fields.of("topic", "orders"));

        assertThat(response.code()).as(response.remark()).isZero();
        var answer = Accounts.fromJson(Json.read(response.body()));
        assertThat(answer.accounts()).map(Account::group).containsExactly(Drop.ANY);
        assertThat(answer.drops()).isEmpty();
        assertThat(answer.omitsGroups()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"Group:ours, ours", "Cluster:*, ours theirs"})
    void a_topics_accounts_are_those_of_the_groups_that_the_user_may_see(String resource, String visible) {
        var client = startWithTeam(resource);
        client.user = TEAM;
        var answer = Accounts.fromJson(Json.read(client.ask(RequestCode.GET_ACCOUNTS, Fields.of("topic", "orders"))
                .body()));

        var groups = List.of(visible.split(" ", -1));
        assertThat(answer.accounts().stream().skip(1).map(Account::group)).isEqualTo(groups);
        assertThat(answer.drops()).map(Drop::group).isEqualTo(groups);
        assertThat(answer.omitsGroups()).isEqualTo(groups.size() == 1);
    }

    private static void createTeam(TestClient admin, String resource) {
        var user = new UserInfo("team", Optional.of(TEAM.secret()), Optional.empty(), Optional.empty());
        admin.ask(RequestCode.AUTH_CREATE_USER, Fields.of("username", "team"), user.encode());
        var policies = Stream.of("Topic:orders", resource)
                .map(each -> AclInfo.entry(each, List.of("Get"), List.of(), "Allow"))
                .toList();
        admin.ask(
                RequestCode.AUTH_CREATE_ACL,
                Fields.of("subject", "User:team"),
                new AclInfo(new Acl("team", policies, List.of())).encode());
    }
}
