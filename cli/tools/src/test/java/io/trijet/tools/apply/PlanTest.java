// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.Permission;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ConflictFailure;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Comparison of a file with a cluster of two broker names.
final class PlanTest {
    private static final PresentState EMPTY = present(List.of(), List.of());

    private static PresentState present(List<TopicConfig> onA, List<TopicConfig> onB) {
        return new PresentState(
                new TreeMap<>(Map.of("broker-a", byName(onA), "broker-b", byName(onB))),
                new TreeMap<>(Map.of("broker-a", new TreeMap<>(), "broker-b", new TreeMap<>())),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap());
    }

    private static SortedMap<String, TopicConfig> byName(List<TopicConfig> topics) {
        var named = new TreeMap<String, TopicConfig>();
        for (var topic : topics) named.put(topic.name(), topic);
        return named;
    }

    private static PresentState withUser(UserInfo user, Acl... acls) {
        return withUser(new UserAccount(user, List.of(), Optional.empty()), acls);
    }

    private static PresentState withUser(UserAccount user, Acl... acls) {
        var byName = new TreeMap<String, Acl>();
        for (var acl : acls) byName.put(acl.user(), acl);
        return new PresentState(
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                new TreeMap<>(Map.of(user.info().name(), user)),
                byName,
                Collections.emptySortedMap());
    }

    private static PresentState withSettings(SortedMap<String, SortedMap<String, String>> settings) {
        return new PresentState(
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                settings);
    }

    private static TopicConfig topic(String name, int queues) {
        return TopicConfig.of(name, queues, Permission.READ_WRITE);
    }

    private static WantedState file(String text) throws Failure {
        var bytes = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        return ClusterFiles.read(List.of("-"), Map.of("NEW", "new-secret"), bytes);
    }

    private static Plan plan(String text, PresentState present, boolean prunes) throws Failure {
        return Plan.of(file(text), present, prunes, "admin");
    }

    private static List<String> changes(String text, PresentState present, boolean prunes) throws Failure {
        return plan(text, present, prunes).changes().stream()
                .map(Change::toString)
                .toList();
    }

    @Test
    void a_new_topic_has_the_values_in_the_file_and_defaults_otherwise() throws Exception {
        var plan = plan("topics: { a: { type: FIFO }, b: { queues: 2 } }", EMPTY, false);
        assertThat(plan.changes())
                .extracting(Change::toString)
                .containsExactly("+ topic a: queues 8, type FIFO", "+ topic b: queues 2");
        for (var puts : plan.topics().puts().values()) {
            assertThat(puts).extracting(TopicConfig::readQueues).containsExactly(8, 2);
            assertThat(puts).extracting(TopicConfig::writeQueues).containsExactly(8, 2);
        }
    }

    @Test
    void a_retention_of_the_log_that_may_be_shorter_gets_a_warning() throws Exception {
        var present = withSettings(new TreeMap<>(Map.of("cluster", new TreeMap<>(Map.of("retention", "48h")))));
        for (var values :
                List.of("retention: 3h", "retention: 90m", "retention: 48h, retention-size: 1GiB", "log-level: warn"))
            assertThat(plan("settings: { cluster: { " + values + " } }", present, true)
                            .settings()
                            .warnings())
                    .singleElement()
                    .asString()
                    .contains("setting cluster retention", "an unknown number of messages");
        assertThat(plan("settings: { cluster: { retention: 72h } }", present, true)
                        .settings()
                        .warnings())
                .isEmpty();
    }

    @Test
    void topics_and_settings_that_the_file_omits_are_unchanged() throws Exception {
        var topics = List.of(topic("a", 16), topic("other", 4));
        assertThat(changes("topics: { a: {} }", present(topics, topics), false)).isEmpty();
        assertThat(changes("topics: { a: { permission: read } }", present(topics, topics), false))
                .containsExactly("~ topic a: permission read-write -> read");
    }

    @Test
    void a_plan_after_an_interrupted_run_has_only_the_remaining_changes() throws Exception {
        var plan = plan(
                "topics: { a: {}, b: {} }",
                present(List.of(topic("a", 4), topic("b", 8)), List.of(topic("b", 8))),
                false);
        assertThat(plan.changes()).extracting(Change::toString).containsExactly("+ topic a on broker-b: queues 4");
        assertThat(plan.topics().puts()).isEqualTo(Map.of("broker-b", List.of(topic("a", 4))));
    }

    @Test
    void a_topic_that_shrinks_can_still_be_read_to_its_end() throws Exception {
        var wide = List.of(topic("a", 16));
        var plan = plan("topics: { a: { queues: 4 } }", present(wide, wide), false);
        var after = Objects.requireNonNull(plan.topics().puts().get("broker-a"));
        assertThat(after).extracting(TopicConfig::writeQueues).containsExactly(4);
        assertThat(after).extracting(TopicConfig::readQueues).containsExactly(16);
        assertThat(changes("topics: { a: { queues: 4 } }", present(after, after), false))
                .isEmpty();
        assertThat(changes("topics: { a: { queues: 4, read-queues: 4 } }", present(after, after), false))
                .hasSize(1);
    }

    @Test
    void only_prune_deletes_and_only_kinds_that_the_file_names() throws Exception {
        var present = new PresentState(
                present(List.of(topic("a", 8), topic("old", 8)), List.of(topic("older", 8), topic("a", 8)))
                        .topics(),
                new TreeMap<>(Map.of("broker-a", new TreeMap<>(Map.of("readers", GroupConfig.named("readers"))))),
                withUser(new UserInfo("admin", Optional.empty(), Optional.of(true), Optional.of(true)))
                        .users(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap());
        assertThat(changes("topics: { a: {} }", present, false)).isEmpty();
        var pruned = new PresentState(
                present.topics(), Collections.emptySortedMap(), present.users(), present.acls(), present.settings());
        assertThat(changes("topics: { a: {} }", pruned, true)).containsExactly("- topic old", "- topic older");
        assertThat(changes("groups: {}\nusers: {}", present, true))
                .contains("- group readers")
                .doesNotContain("- user admin");
    }

    @Test
    void a_user_keeps_its_secret_if_the_file_gives_none() throws Exception {
        var user = new UserInfo("u", Optional.of("secret"), Optional.of(false), Optional.of(true));
        var present = withUser(user, Acl.none("u"));
        assertThat(changes("users: { u: {} }", present, false)).isEmpty();
        assertThat(changes("users: { u: { secret: secret } }", present, false)).isEmpty();
        var unset = plan("users: { u: { secret: '${ABSENT}' } }", present, false);
        assertThat(unset.changes()).isEmpty();
        assertThat(unset.notes()).containsExactly("user u keeps its secret: ABSENT is not set");
        var changed = plan("users: { u: { secret: '${NEW}', enabled: false } }", present, false);
        assertThat(changed.changes())
                .extracting(Change::toString)
                .containsExactly("~ user u: secret, enabled true -> false");
        assertThat(changed.access().updates().getFirst().password()).contains("new-secret");
        assertThat(changed.access().updates().getFirst().isSuper()).isEmpty();
    }

    @Test
    void a_new_user_without_a_secret_fails_the_plan() {
        assertThatThrownBy(() -> plan("users:\n  u: { secret: '${ABSENT}' }", EMPTY, false))
                .hasMessageContaining("standard input:2:3: user u is new and needs a secret: ABSENT is not set");
    }

    @Test
    void policies_are_compared_regardless_of_the_order_of_their_actions() throws Exception {
        var entries = List.of(
                AclInfo.entry("Topic:a-*", List.of("Sub", "Pub"), List.of(), "Allow"),
                AclInfo.entry("Topic:old", List.of("Pub"), List.of(), "Allow"));
        var user = new UserInfo("u", Optional.of("s"), Optional.of(false), Optional.of(true));
        var present = withUser(user, new Acl("u", entries, List.of()));
        assertThat(changes("users: { u: { policies: { 'Topic:a-*': { allow: [Pub, Sub] } } } }", present, false))
                .isEmpty();
        assertThat(changes(
                        "users: { u: { policies: { 'Topic:a-*': { allow: Pub, from: 10.1.0.0/16 } } } }",
                        present,
                        true))
                .containsExactly(
                        "~ policy u Topic:a-*: allow Sub,Pub -> allow Pub from 10.1.0.0/16", "- policy u Topic:old");
        assertThat(changes("users: { u: {} }", present, true)).isEmpty();
    }

    @Test
    void a_role_is_made_before_its_users_have_it() throws Exception {
        var user = new UserInfo("ann", Optional.of("s"), Optional.of(false), Optional.of(true));
        var file = """
                roles: { dev: { policies: { 'Topic:dev-*': { allow: Pub } } } }
                users: { ann: { roles: [dev] } }
                """;
        var plan = plan(file, withUser(user), false);
        assertThat(plan.changes())
                .extracting(Change::toString)
                .containsExactly("~ user ann: roles dev", "+ policy Role:dev Topic:dev-*: allow Pub");
        assertThat(plan.access().updates()).isEmpty();
        assertThat(plan.access().roles()).isEqualTo(Map.of("ann", List.of("dev")));

        assertThatThrownBy(() -> plan("users:\n  ann: { roles: dev }", withUser(user), false))
                .hasMessageContaining("standard input:2:3: role dev does not exist");
        assertThatThrownBy(() -> plan("roles:\n  dev: {}", withUser(user), false))
                .hasMessageContaining("standard input:2:3: role dev needs at least one policy");
    }

    @Test
    void a_role_that_goes_loses_all_policies() throws Exception {
        var entries = List.of(AclInfo.entry("Topic:a", List.of("Sub"), List.of(), "Allow"));
        var user = new UserInfo("ann", Optional.of("s"), Optional.of(false), Optional.of(true));
        var present = withUser(
                new UserAccount(user, List.of("old", "dev"), Optional.empty()),
                new Acl("ann", entries, List.of()),
                new Acl("Role:dev", entries, List.of()),
                new Acl("Role:old", entries, entries));
        var file = """
                roles: { dev: {} }
                users: { ann: { roles: dev } }
                """;
        assertThat(changes(file, present, false)).containsExactly("~ user ann: roles old,dev -> dev");
        assertThat(changes(file, present, true))
                .containsExactly(
                        "~ user ann: roles old,dev -> dev", "- policy Role:old Topic:a", "- policy Role:old Topic:a");
        assertThat(changes("users: { ann: { roles: [dev, old] } }", present, true))
                .isEmpty();
        assertThat(changes("users: { ann: { roles: [] } }", present, false))
                .containsExactly("~ user ann: roles old,dev -> none");
        assertThatThrownBy(() -> plan("roles: { dev: {} }\nusers: { ann: { roles: old } }", present, true))
                .hasMessageContaining("role old does not exist");
    }

    @Test
    void quotas_and_settings_are_compared_by_scope_and_key() throws Exception {
        var present = withSettings(new TreeMap<>(Map.of(
                "cluster", new TreeMap<>(Map.of("retention", "48h", "log-level", "info")),
                "user:ann", new TreeMap<>(Map.of("quota-in", "1000/s", "quota-out", "5/s")))));
        var file = """
                quotas:
                  user:ann: { in: 2000, in-bytes: 1000KB/s }
                  topic:*: { connections: unlimited }
                settings:
                  cluster: { retention: 48h }
                  node:n1: { log-level: debug }
                """;
        assertThat(changes(file, present, false))
                .containsExactly(
                        "+ setting node:n1 log-level: debug",
                        "+ quota topic:* connections: unlimited",
                        "~ quota user:ann in: 1000/s -> 2000/s",
                        "+ quota user:ann in-bytes: 1MB/s");
        var pruning = plan(file, present, true);
        assertThat(pruning.deletions())
                .extracting(Change::toString)
                .containsExactly("- setting cluster log-level", "- quota user:ann out");
        assertThat(pruning.settings().removals())
                .isEqualTo(Map.of("cluster", List.of("log-level"), "user:ann", List.of("quota-out")));
    }

    @Test
    void a_topic_may_have_a_retention_of_its_own() throws Exception {
        var kept = topic("a", 8).withAttributes(new TreeMap<>(Map.of("reserve.time", "48")));
        var present = present(List.of(kept), List.of(kept));
        assertThat(changes("topics: { a: { retention: 2d } }", present, false)).isEmpty();
        assertThat(changes("topics: { a: { retention: 1h } }", present, false))
                .containsExactly("~ topic a: retention 48h -> 1h");
        assertThat(changes("topics: { a: { retention: default } }", present, false))
                .containsExactly("~ topic a: retention 48h -> the usual");
    }

    /// Else its old messages would be deleted between two steps.
    @Test
    void a_topic_is_kept_longer_before_the_log_is_kept_shorter() throws Exception {
        var old = topic("old", 8).withAttributes(new TreeMap<>(Map.of("reserve.time", "720")));
        var present = present(List.of(topic("audit", 8), old), List.of(topic("audit", 8), old));
        var plan = plan("""
                topics: { audit: { retention: 30d }, old: { retention: default }, new: {} }
                settings: { cluster: { retention: 1h, retention-size: 1GiB, max-topics: 9 } }
                """, present, false);
        assertThat(plan.topicsWithRetention(true)).extracting(Edit.Put::name).containsExactly("audit");
        assertThat(plan.topicsWithRetention(false)).extracting(Edit.Put::name).containsExactly("new", "old");
        assertThat(plan.settings().part(false)).isEqualTo(Map.of("cluster", Map.of("max-topics", "9")));
        assertThat(plan.settings().part(true))
                .isEqualTo(Map.of("cluster", Map.of("retention", "1h", "retention-size", "1GiB")));
    }

    @Test
    void applying_an_export_changes_nothing() throws Exception {
        var topics = List.of(
                topic("a", 8),
                new TopicConfig("b", 16, 4, Permission.READ, 0, true, new TreeMap<>(Map.of("message.type", "FIFO"))),
                topic("no", 1).withAttributes(new TreeMap<>(Map.of("reserve.time", "48", "reserve.size", "2GiB"))));
        var entries = List.of(AclInfo.entry("Topic:*", List.of("Pub", "Sub"), List.of("10.1.0.0/16"), "Deny"));
        var groups = new TreeMap<>(
                Map.of("g", ConfigPatch.NONE.with("retryMaxTimes", 3).applyTo(GroupConfig.named("g"))));
        var user = new UserInfo("007", Optional.of("s"), Optional.of(true), Optional.of(false));
        var present = new PresentState(
                new TreeMap<>(Map.of("broker-a", byName(topics))),
                new TreeMap<>(Map.of("broker-a", groups)),
                withUser(new UserAccount(user, List.of("all", "dev"), Optional.empty()))
                        .users(),
                new TreeMap<>(Map.of(
                        "007",
                        new Acl("007", entries, entries),
                        "Role:dev",
                        new Acl("Role:dev", entries, List.of()),
                        "Role:all",
                        new Acl("Role:all", List.of(), entries))),
                new TreeMap<>(Map.of(
                        "cluster",
                        new TreeMap<>(Map.of("max-topics", "70000", "retention", "48h")),
                        "user:*",
                        new TreeMap<>(Map.of("quota-in", "1000/s", "quota-connections", "5")))));
        var yaml = ClusterFileWriter.yaml(ClusterFileWriter.describe(present));
        assertThat(yaml).contains("\n  a:\n    queues: 8\n", "max-retries: 3").doesNotContain("secret", "{}");
        assertThat(changes(yaml, present, true)).isEmpty();
        var elsewhere = present(List.of(), List.of());
        var made = plan(yaml.substring(0, yaml.indexOf("users:")), elsewhere, false)
                .topics()
                .puts()
                .get("broker-a");
        assertThat(made).containsExactlyInAnyOrderElementsOf(topics);
    }

    @Test
    void a_groups_retry_delays_and_priority_factor_are_set_exported_and_taken_back() throws Exception {
        var group = Settings.OF_GROUP.with(
                Map.of("retry-delays", "1s,90s", "priority-factor", "30"), GroupConfig.named("g"));

        assertThat(changes("groups: { g: { retry-delays: '1000ms, 1.5m', priority-factor: 30 } }", EMPTY, false))
                .containsExactly("+ group g: retry-delays 1s,90s, priority-factor 30");
        assertThat(group.retryPolicy()).contains(new GroupRetryPolicy.Customized(List.of(1_000L, 90_000L)));
        assertThat(Settings.OF_GROUP.nonDefault(group))
                .extracting(Change.Detail::after)
                .containsExactly("1s,90s", "30");
        assertThat(Settings.OF_GROUP
                        .with(Map.of("retry-delays", "default"), group)
                        .retryPolicy())
                .isEmpty();
        assertThatThrownBy(() -> file("groups: { g: { retry-delays: 13h } }")).hasMessageContaining("1s,10s,5m");
    }

    @Test
    void a_dead_letter_topic_gets_a_retention_is_exported_with_it_and_is_never_pruned() throws Exception {
        assertThat(changes("topics: { '%DLQ%g': { retention: 30d } }", EMPTY, false))
                .containsExactly("+ topic %DLQ%g: queues 1, retention 720h");

        var topics = List.of(
                TopicSettings.RETENTION.patch(ConfigPatch.NONE, "720h").applyTo(topic("%DLQ%g", 1)),
                topic("%DLQ%other", 1));
        var present = present(topics, topics);
        var exported = ClusterFileWriter.describe(present);
        assertThat(exported).containsEntry("topics", Map.of("%DLQ%g", Map.of("retention", "720h")));
        assertThat(changes(ClusterFileWriter.yaml(exported), present, true)).isEmpty();
        assertThat(changes("topics: {}", present, true)).isEmpty();
    }

    @Test
    void an_edit_names_only_keys_of_the_file() throws Exception {
        var limited = List.of(
                TopicSettings.RETENTION_SIZE.patch(ConfigPatch.NONE, "1MiB").applyTo(topic("a", 1)));
        var edits = plan("topics: { a: { permission: read } }", present(limited, limited), false)
                .topics()
                .edits();

        assertThat(edits)
                .extracting(Edit.Put::patch)
                .containsExactly(ConfigPatch.NONE.with(ConfigPatch.READ_WRITE, Permission.READ));
    }

    @Test
    void only_a_change_of_a_planned_resource_is_a_conflict() throws Exception {
        var plan = plan(
                "{ topics: { a: {} }, users: { u: { secret: s } }, settings: { cluster: { retention: 1h } } }",
                EMPTY,
                false);
        new ConflictCheck(EMPTY, present(List.of(topic("other", 1)), List.of())).requireUnchanged(plan);

        for (var changed : List.of(
                present(List.of(), List.of(topic("a", 1))),
                withUser(new UserInfo("u", Optional.empty(), Optional.of(true), Optional.of(true))),
                withSettings(new TreeMap<>(Map.of("cluster", new TreeMap<>(Map.of("retention", "9h")))))))
            assertThatThrownBy(() -> new ConflictCheck(EMPTY, changed).requireUnchanged(plan))
                    .isInstanceOf(ConflictFailure.class);
    }
}
