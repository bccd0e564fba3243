// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.SettingsRequest;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.edit.Preview;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.setting.TopicSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EditClientTest {
    private static final TopicConfig TOPIC = TopicConfig.of("t", 4, Permission.READ);
    private static final ConfigPatch WIDER = ConfigPatch.NONE.with(ConfigPatch.QUEUES, 9);
    private static final Response DENIED = Response.reject(ResponseCode.NO_PERMISSION, "denied");

    private final LegacyCluster cluster = new LegacyCluster();
    private final EditClient client = new EditClient(cluster);

    private static Edit topic(String name, ConfigPatch patch) {
        return new Edit.PutTopic(
                TopicConfig.of(name, 8, Permission.READ_WRITE),
                patch,
                Edit.Mode.CREATE_OR_ALTER,
                BrokerSelection.PRESENT);
    }

    private static Edit group(ConfigPatch patch, Edit.Mode mode) {
        return new Edit.PutGroup(GroupConfig.named("g"), patch, mode, BrokerSelection.ALL);
    }

    private static TopicConfig limited(String size) {
        return TOPIC.withAttributes(new TreeMap<>(Map.of(TopicSettings.RETENTION_SIZE.storedName(), size)));
    }

    private EditResult apply(Edit... edits) {
        return client.apply(List.of(edits), ExpectedState.ANY).join();
    }

    private ExpectedState preview(Edit edit) {
        return ((Preview) client.preview(List.of(edit)).join()).expected();
    }

    @Test
    void the_dialect_is_read_from_the_cluster_info() {
        assertThat(dialect("4.9.8", Fields.NONE)).isEqualTo(AdminDialect.VERSION_4);
        assertThat(dialect("5.0.0", Fields.NONE)).isEqualTo(AdminDialect.VERSION_5);
        assertThat(dialect("5.5.0", Fields.of(AdminDialect.EDITS_FIELD, "true")))
                .isEqualTo(AdminDialect.EDITS);
    }

    private static AdminDialect dialect(String release, Fields fields) {
        return AdminDialect.of(LegacyCluster.frame(0, ClientVersion.number(release), fields, Response.NO_BODY));
    }

    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.EDIT_CONFLICT, ResponseCode.NO_PERMISSION, ResponseCode.SERVICE_NOT_AVAILABLE})
    void an_error_from_the_controller_is_final(int code) {
        cluster.dialect = AdminDialect.EDITS;
        cluster.overrides.put("a/" + RequestCode.APPLY_EDITS, Response.reject(code, "no"));

        assertThat(((EditResult.Failed) apply(topic("t", WIDER))).code()).isEqualTo(code);
        assertThat(cluster.codes).containsExactly(RequestCode.APPLY_EDITS);
    }

    @ParameterizedTest
    @EnumSource
    void each_broker_keeps_what_an_edit_does_not_name(AdminDialect dialect) {
        cluster.dialect = dialect;
        cluster.topics.putAll(Map.of("a/t", limited("1GiB"), "b/t", TOPIC));

        assertThat(apply(topic("t", WIDER))).isInstanceOf(EditResult.Applied.class);
        assertThat(cluster.topics.values())
                .containsExactly(limited("1GiB").withWriteQueues(9), TOPIC.withWriteQueues(9));
        assertThat(cluster.codes.contains(RequestCode.APPLY_EDITS)).isEqualTo(dialect == AdminDialect.EDITS);
        assertThat(cluster.codes)
                .doesNotContain(
                        dialect == AdminDialect.VERSION_4
                                ? RequestCode.GET_TOPIC_CONFIG
                                : RequestCode.GET_ALL_TOPIC_CONFIG);

        apply(
                topic("t", ConfigPatch.NONE.withoutAttribute(TopicSettings.RETENTION_SIZE.storedName())),
                topic("t", WIDER));
        assertThat(cluster.topics.values()).containsOnly(TOPIC.withWriteQueues(9));
    }

    @Test
    void a_change_after_the_preview_is_a_conflict_and_nothing_is_written() {
        cluster.topics.put("a/t", limited("1MiB"));
        var shorter = new SettingsChange(new TreeMap<>(Map.of("retention", "1h")), List.of("retention-size"));
        var edits = List.of(
                topic("t", WIDER),
                new Edit.DeleteTopic("t", BrokerSelection.ALL),
                new Edit.AlterSettings(SettingScope.CLUSTER, shorter));
        var expected = edits.stream().map(this::preview).toList();
        cluster.topics.put("a/t", limited("1GiB"));
        cluster.settings.put("cluster", new TreeMap<>(Map.of("retention", "9h")));

        for (int i = 0; i < edits.size(); i++)
            assertThat(client.apply(List.of(edits.get(i)), expected.get(i)).join())
                    .isInstanceOf(EditRejection.Conflict.class);
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void a_previewed_deletion_removes_a_group_only_if_it_is_unchanged() {
        var edit = new Edit.DeleteGroup("g", true, BrokerSelection.ALL);
        cluster.groups.put("a/g", GroupConfig.named("g"));
        var stale = preview(edit);
        cluster.groups.put("b/g", GroupConfig.named("g"));

        assertThat(client.apply(List.of(edit), stale).join()).isInstanceOf(EditRejection.Conflict.class);
        assertThat(cluster.writes).isEmpty();
        assertThat(client.apply(List.of(edit), preview(edit)).join()).isInstanceOf(EditResult.Applied.class);
        assertThat(cluster.groups).isEmpty();
    }

    @Test
    void an_edit_of_a_user_falls_back_if_the_controller_does_not_support_it() {
        cluster.dialect = AdminDialect.EDITS;

        assertThat(apply(new Edit.DeleteUser("u"))).isInstanceOf(EditResult.Applied.class);
        assertThat(cluster.codes).startsWith(RequestCode.APPLY_GUARDED_EDITS);
        assertThat(cluster.writes).containsExactly(new UserRequest.DeleteUser("u"));
    }

    @Test
    void a_repeated_edit_is_no_conflict() {
        var edit = topic("t", WIDER);
        var expected = preview(edit);

        for (int i = 0; i < 2; i++)
            assertThat(client.apply(List.of(edit), expected).join()).isInstanceOf(EditResult.Applied.class);
        assertThat(cluster.topics).containsOnlyKeys("a/t", "b/t");
    }

    @Test
    void a_creation_writes_only_to_the_brokers_that_lack_the_group() {
        var ordered = ConfigPatch.NONE.with("consumeMessageOrderly", true).applyTo(GroupConfig.named("g"));
        cluster.groups.put("b/g", ordered);

        apply(group(ConfigPatch.NONE, Edit.Mode.CREATE_IF_MISSING));

        assertThat(cluster.groups.values()).containsExactly(ordered, ordered);
        assertThat(cluster.writes).hasSize(1);
        assertThat(cluster.codes).doesNotContain(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG);
    }

    @Test
    void a_batch_takes_one_read_and_one_write_where_the_broker_knows_lists() {
        cluster.overrides.put(
                "b/" + RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "no"));

        apply(IntStream.range(0, 100).mapToObj(i -> topic("t" + i, WIDER)).toArray(Edit[]::new));

        assertThat(cluster.topics).hasSize(200);
        assertThat(cluster.codes).hasSize(2 + 2 + 100);
    }

    @Test
    void a_group_edit_that_names_every_field_needs_no_list_and_keeps_other_attributes() {
        var usual = GroupConfig.named("g");
        cluster.groups.put("b/g", ConfigPatch.NONE.withAttribute("x", "1").applyTo(usual));
        var whole = ConfigPatch.allOf(usual).with("retryMaxTimes", 3).withAttribute("y", "2");
        apply(group(whole, Edit.Mode.CREATE_OR_ALTER));
        assertThat(cluster.codes).containsOnly(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP);
        apply(group(ConfigPatch.allOf(usual), Edit.Mode.CREATE_IF_MISSING));
        assertThat(cluster.groups.values())
                .containsExactly(
                        whole.applyTo(usual), whole.withAttribute("x", "1").applyTo(usual));
    }

    @Test
    void a_config_that_cannot_be_read_is_never_overwritten() {
        cluster.overrides.put("b/" + RequestCode.GET_TOPIC_CONFIG, DENIED);
        cluster.overrides.put("b/" + RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, DENIED);
        assertThat(apply(topic("t", ConfigPatch.NONE), group(ConfigPatch.NONE, Edit.Mode.CREATE_OR_ALTER)))
                .isInstanceOf(EditResult.Applied.class);
        cluster.writes.clear();

        cluster.overrides.put("b/" + RequestCode.GET_ALL_TOPIC_CONFIG, DENIED);
        assertThat(apply(topic("t", WIDER))).isInstanceOf(EditRejection.Denied.class);
        cluster.overrides.put("b/" + RequestCode.GET_TOPIC_CONFIG, Response.ok());
        assertThat(apply(topic("t", WIDER))).isInstanceOf(EditResult.Unknown.class);
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void a_rejection_after_a_write_does_not_claim_that_nothing_has_changed() {
        cluster.overrides.put("b/" + RequestCode.UPDATE_AND_CREATE_TOPIC, DENIED);

        assertThat(apply(topic("t", WIDER))).isEqualTo(new EditResult.Unknown(ResponseCode.NO_PERMISSION, "denied"));
    }

    @Test
    void a_failure_of_the_transport_passes_through() {
        cluster.isDown = true;

        assertThatThrownBy(() -> apply(topic("t", WIDER))).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void edits_that_no_broker_would_reject_are_checked_by_the_client() {
        assertThat(apply(group(ConfigPatch.NONE, Edit.Mode.ALTER))).isInstanceOf(EditRejection.NotFound.class);
        assertThat(apply(group(WIDER, Edit.Mode.CREATE_OR_ALTER))).isInstanceOf(EditRejection.Invalid.class);
        assertThat(apply(new Edit.PutTopic(TOPIC, WIDER, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.of("c"))))
                .isInstanceOf(EditRejection.Invalid.class);
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void other_edits_become_their_requests_without_any_read() {
        var user = new UserInfo("u", Optional.of("secret"), Optional.of(false), Optional.empty());
        var acl = new Acl("u", List.of(AclInfo.entry("Topic:t", List.of("Pub"), List.of(), "Allow")), List.of());
        var pattern = ResourcePattern.of("Topic:t");
        var change = new SettingsChange(new TreeMap<>(), List.of("retention"));

        apply(
                new Edit.CreateUser(user),
                new Edit.AlterUser(user),
                new Edit.SetRoles("u", List.of("r", "s")),
                new Edit.PutAcl(acl),
                new Edit.DeleteAcl("u", pattern, true),
                new Edit.DeleteUser("u"),
                new Edit.AlterSettings(SettingScope.CLUSTER, change),
                new Edit.DeleteTopic("t", BrokerSelection.of("b")),
                new Edit.DeleteGroup("g", true, BrokerSelection.ALL));

        assertThat(cluster.writes)
                .hasSameSizeAs(cluster.codes)
                .containsExactly(
                        new UserRequest.CreateUser(user),
                        new UserRequest.UpdateUser(user),
                        new UserRequest.GiveRoles("u", List.of("r", "s")),
                        new UserRequest.PutAcl(acl),
                        new UserRequest.DeleteAcl("u", pattern, true),
                        new UserRequest.DeleteUser("u"),
                        new SettingsRequest.ChangeSettings(SettingScope.CLUSTER, change),
                        new CatalogRequest.DeleteTopic("t"),
                        new CatalogRequest.DeleteGroup("g", true),
                        new CatalogRequest.DeleteGroup("g", true));
    }

    @Test
    void during_an_upgrade_no_config_is_read_from_a_leader_that_may_lag() {
        cluster.dialect = AdminDialect.EDITS;
        cluster.topics.put("b/t", TOPIC);
        cluster.overrides.put(
                "b/" + RequestCode.GET_TOPIC_CONFIG,
                Response.ok(TopicConfig.of("t", 1, 0).encode()));
        cluster.overrides.put("b/" + RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, Response.ok());
        apply(topic("t", WIDER), group(ConfigPatch.NONE, Edit.Mode.CREATE_OR_ALTER));
        assertThat(cluster.topics).isEqualTo(Map.of("b/t", TOPIC.withWriteQueues(9)));
    }

    @ParameterizedTest
    @EnumSource
    void a_change_that_is_visible_but_unconfirmed_is_not_taken_for_success(Edit.Mode mode) {
        cluster.topics.put("b/t", TOPIC.withWriteQueues(9));
        cluster.groups.put("b/g", GroupConfig.named("g"));
        var timeout = Response.reject(ResponseCode.FLUSH_SLAVE_TIMEOUT, "no slave confirmed it");
        cluster.overrides.put("b/" + RequestCode.UPDATE_AND_CREATE_TOPIC, timeout);
        cluster.overrides.put("b/" + RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, timeout);
        assertThat(apply(new Edit.PutTopic(TOPIC, WIDER, mode, BrokerSelection.PRESENT)))
                .isInstanceOf(EditResult.Unknown.class);
        assertThat(apply(group(ConfigPatch.NONE, mode))).isInstanceOf(EditResult.Unknown.class);
        assertThat(apply(new Edit.PutTopic(TOPIC, WIDER, mode, BrokerSelection.of("a"))))
                .isInstanceOf(EditResult.Applied.class);
    }
}
