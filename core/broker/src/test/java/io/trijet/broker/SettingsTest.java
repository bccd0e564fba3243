// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.CatalogLimits;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Settings that change while three nodes run.
final class SettingsTest {
    private static final Credentials ADMIN = new Credentials("admin", "first-secret");

    private TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3);

    private static Frame change(TestClient client, String scope, Map<String, String> set, String... removed) {
        var change = new SettingsChange(new TreeMap<>(set), List.of(removed));
        return client.ask(RequestCode.CHANGE_SETTINGS, Fields.of("scope", scope), change.encode());
    }

    private static void assertDone(Frame answer) {
        assertThat(answer.remark()).isNull();
        assertThat(answer.code()).isZero();
    }

    private TestClient client(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    private static ScopedSettings settings(TestClient client) {
        return ScopedSettings.fromJson(
                Json.read(client.ask(RequestCode.GET_SETTINGS, Fields.NONE).body()));
    }

    private long maxTopics(int node) {
        return cluster.node(node).config.limits().get(Limit.MAX_TOPICS);
    }

    @Test
    void every_node_has_a_setting_once_its_change_is_acknowledged() {
        cluster.start();
        assertDone(change(client(1), "user:ann", Map.of("quota-in", "10/s", "quota-out", "5/s")));
        assertDone(change(client(2), "user:ann", Map.of("quota-in", "20"), "quota-out"));
        assertDone(change(client(0), "topic:*", Map.of("quota-in-bytes", "1000KB/s")));

        for (var node : cluster.nodes) {
            var shown = node.broker().catalog().settings();
            assertThat(shown.get(new SettingScope(SettingScope.Kind.USER, "ann"), "quota-in"))
                    .isEqualTo("20/s");
            assertThat(shown.size()).isEqualTo(2);
            assertThat(shown.version()).isEqualTo(3);
        }
        assertThat(settings(client(2)).scopes())
                .isEqualTo(
                        Map.of("topic:*", Map.of("quota-in-bytes", "1MB/s"), "user:ann", Map.of("quota-in", "20/s")));
    }

    @Test
    void a_change_that_changes_nothing_is_not_logged() {
        cluster.start();
        assertDone(change(client(0), "cluster", Map.of("max-topics", "7")));
        assertDone(change(client(0), "cluster", Map.of("max-topics", "7"), "max-clients"));
        assertThat(settings(client(0)).version()).isOne();
    }

    @Test
    void a_node_setting_overrides_the_cluster_setting_which_overrides_the_file() {
        cluster.start();
        assertThat(maxTopics(1)).isEqualTo(50_000);
        assertDone(change(client(0), "cluster", Map.of("max-topics", "7")));
        assertDone(change(client(0), "node:n1", Map.of("max-topics", "9")));
        assertThat(List.of(maxTopics(0), maxTopics(1), maxTopics(2))).containsExactly(7L, 9L, 7L);

        assertDone(change(client(0), "node:n1", Map.of(), "max-topics"));
        assertThat(maxTopics(1)).isEqualTo(7);
        assertDone(change(client(0), "cluster", Map.of(), "max-topics"));
        assertThat(maxTopics(1)).isEqualTo(50_000);
    }

    @Test
    void a_limit_that_was_lowered_holds_for_the_next_request_and_after_a_restart() {
        cluster.start();
        assertDone(change(client(0), "cluster", Map.of("max-topics", "1")));
        assertDone(client(0).sendMessage("T0", "the last"));
        assertThat(client(0).sendMessage("T1", "one too many").remark()).contains("max-topics");

        cluster.nodes.forEach(TestCluster.Node::cutPower);
        cluster.start();
        assertThat(client(0).sendMessage("T1", "one too many").remark()).contains("max-topics");
    }

    @Test
    void rocketmqs_tools_change_settings_of_the_cluster() {
        cluster.start();
        assertDone(client(2)
                .ask(
                        RequestCode.UPDATE_BROKER_CONFIG,
                        Fields.NONE,
                        TestClient.bytes("max-topics=8\nmax-key-values = 9\n")));
        assertThat(settings(client(0)).scopes())
                .isEqualTo(Map.of("cluster", Map.of("max-topics", "8", "max-key-values", "9")));
        assertThat(client(2)
                        .ask(RequestCode.UPDATE_BROKER_CONFIG, Fields.NONE, TestClient.bytes("data=/tmp"))
                        .remark())
                .contains("unknown key 'data'");
    }

    @Test
    void no_more_settings_are_kept_than_the_limit_says() {
        cluster = new TestCluster(
                ReplicationMode.RAFT,
                3,
                settings -> settings.with(settings.limits().with(Limit.MAX_SETTINGS, 2)));
        cluster.start();
        assertDone(change(client(0), "user:ann", Map.of("quota-in", "1", "quota-out", "2")));
        assertThat(change(client(0), "user:bob", Map.of("quota-in", "3")).remark())
                .contains("max-settings");
        assertDone(change(client(0), "user:ann", Map.of("quota-connections", "3"), "quota-in"));
    }

    @Test
    void invalid_scopes_keys_and_values_are_rejected() {
        cluster.start();
        assertThat(change(client(0), "team:ann", Map.of()).remark()).contains("'team:ann'", "user:NAME");
        assertThat(change(client(0), "node:*", Map.of()).remark()).contains("'node:*'");
        assertThat(change(client(0), "node:n7", Map.of("max-topics", "1")).remark())
                .contains("node n7 does not exist; the nodes are n0, n1, n2");
        assertThat(change(client(0), "cluster", Map.of("a", "1")).remark()).contains("unknown key 'a'");
        assertThat(change(client(0), "cluster", Map.of("max-topics", "0")).remark())
                .contains("max-topics must be 1 to");
        assertThat(change(client(0), "cluster", Map.of("max-queues-per-topic", "1"))
                        .remark())
                .contains("topic-queues must be 1 to 1");
        assertThat(change(client(0), "user:ann", Map.of("a b", "1")).remark()).contains("'a b'");
        assertThat(change(client(0), "user:ann", Map.of("k".repeat(128), "")).remark())
                .contains("has no setting 'kkk", "quota-in-bytes");
        assertThat(change(client(0), "user:ann", Map.of("k".repeat(129), "")).remark())
                .contains("1 to 128");
        assertThat(change(client(0), "user:ann", Map.of("quota-in", "many")).remark())
                .contains("'many' is not a valid value for quota-in");
        assertThat(change(client(0), "cluster", Map.of("max-topics", "0".repeat(4096) + "7"))
                        .remark())
                .contains("at most 4096");
        assertThat(settings(client(0)).version()).isZero();
        assertDone(change(client(0), "cluster", Map.of("max-topics", "0".repeat(4095) + "7")));
    }

    private static Frame check(TestClient client, SortedMap<String, SortedMap<String, String>> wanted) {
        return client.ask(RequestCode.CHECK_SETTINGS, Fields.NONE, new ScopedSettings(0, wanted).encode());
    }

    @Test
    void settings_that_only_fit_together_are_checked_together_and_change_nothing() {
        cluster.start();
        var wanted = new TreeMap<String, SortedMap<String, String>>();
        wanted.put("cluster", new TreeMap<>(Map.of("max-queues-per-topic", "1")));
        assertThat(check(client(1), wanted).remark()).contains("topic-queues must be 1 to 1");
        for (int node = 0; node < 3; node++)
            wanted.put("node:n" + node, new TreeMap<>(Map.of("max-queues-per-topic", "8")));
        wanted.put("user:*", new TreeMap<>(Map.of("quota-in-bytes", "1000kb/s")));
        var answer = check(client(1), wanted);
        assertDone(answer);
        wanted.put("user:*", new TreeMap<>(Map.of("quota-in-bytes", "1MB/s")));
        assertThat(ScopedSettings.fromJson(Json.read(answer.body())).scopes()).isEqualTo(wanted);
        assertThat(settings(client(0)).version()).isZero();

        wanted.put("team:a", new TreeMap<>());
        assertThat(check(client(1), wanted).remark()).contains("'team:a' is not a valid scope");
    }

    @Test
    void settings_wait_for_the_end_of_an_upgrade() throws Exception {
        for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), FeatureLevel.TIMERS);
        cluster.start();
        assertThat(change(client(0), "cluster", Map.of("max-topics", "1")).remark())
                .contains("trijet upgrade --finish");
        assertThat(check(client(0), new TreeMap<>()).remark()).contains("trijet upgrade --finish");
    }

    @Test
    void unsetting_a_key_of_a_node_that_never_existed_is_rejected() {
        cluster.start();
        var unset = new SettingsChange(new TreeMap<>(), List.of("retention")).encode();
        assertThat(client(0)
                        .ask(RequestCode.CHANGE_SETTINGS, Fields.of("scope", "node:nosuch"), unset)
                        .remark())
                .contains("node nosuch does not exist");
    }

    @Test
    void tools_learn_before_a_change_what_waits_for_the_end_of_an_upgrade() throws Exception {
        for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), FeatureLevel.SETTINGS);
        cluster.start();
        var body = client(1).ask(RequestCode.GET_BROKER_CONFIG, Fields.NONE).body();
        var limits = CatalogLimits.of(
                ConfigText.of(body.toArray(ValueLayout.JAVA_BYTE)).values(new ArrayList<>()));
        assertThat(limits.unavailable()).containsExactly("PRIORITIES", "RETRY_DELAYS", "DEDUPLICATION");
        assertThat(limits.counts()).containsEntry(CatalogLimits.MAX_QUEUES, 1024);
    }

    @Test
    void only_super_users_change_settings_once_there_are_any() {
        var access = new AccessSettings(
                AccessMode.PERMISSIVE, UserSecrets.sealedWith(new byte[32]), Optional.of(ADMIN), false, 10);
        cluster = new TestCluster(ReplicationMode.RAFT, 3, settings -> settings.with(access));
        cluster.start();
        cluster.until(() -> !cluster.node(0).broker().catalog().access().users().isEmpty());
        var admin = client(0);
        admin.user = ADMIN;
        var info = new UserInfo("ann", Optional.of("secret"), Optional.of(false), Optional.of(true));
        assertDone(admin.ask(RequestCode.AUTH_CREATE_USER, Fields.of("username", "ann"), info.encode()));
        var ann = client(0);
        ann.user = new Credentials("ann", "secret");

        var change = Map.of("max-topics", "1");
        assertThat(change(ann, "cluster", change).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(change(client(0), "cluster", change).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(client(0)
                        .ask(RequestCode.UPDATE_BROKER_CONFIG, Fields.NONE, TestClient.bytes("max-topics=1"))
                        .code())
                .isEqualTo(ResponseCode.NO_PERMISSION);
        assertDone(change(admin, "cluster", change));
    }

    @Test
    void the_quota_of_a_group_waits_for_the_end_of_an_upgrade() throws Exception {
        for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), FeatureLevel.GROUP_QUOTAS - 1);
        cluster.start();

        assertThat(change(client(0), "group:g", Map.of(QuotaKind.MESSAGES_OUT.key(), "32/s"))
                        .remark())
                .contains("consumer group quotas", "trijet upgrade --finish");
    }

    @Test
    void keys_that_older_nodes_do_not_know_wait_for_the_end_of_an_upgrade() throws Exception {
        for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), FeatureLevel.ACCOUNTS - 1);
        cluster.start();

        for (var key : List.of("max-delayed-bytes", "validate-offsets-for", "max-pull-messages", "max-pull-bytes"))
            assertThat(change(client(0), "cluster", Map.of(key, "1000")).remark())
                    .contains(key, "trijet upgrade --finish");
    }
}
