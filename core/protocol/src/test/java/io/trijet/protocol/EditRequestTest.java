// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditJson;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.name.SettingScope;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class EditRequestTest {
    private static final List<Edit> EDITS = List.of(
            new Edit.PutTopic(
                    TopicConfig.of("T", 4, 6),
                    ConfigPatch.NONE.with(ConfigPatch.QUEUES, 2).withAttribute("reserve.time", "1"),
                    Edit.Mode.CREATE_OR_ALTER,
                    BrokerSelection.PRESENT),
            new Edit.PutGroup(
                    GroupConfig.named("G"),
                    ConfigPatch.allOf(GroupConfig.named("G")).withoutAttribute("a"),
                    Edit.Mode.CREATE_IF_MISSING,
                    BrokerSelection.ALL),
            new Edit.DeleteTopic("U", BrokerSelection.of("broker-a")),
            new Edit.DeleteGroup("H", true, BrokerSelection.ALL),
            new Edit.CreateUser(new UserInfo("ann", Optional.of("s"), Optional.of(true), Optional.empty())),
            new Edit.AlterUser(new UserInfo("ann", Optional.empty(), Optional.of(true), Optional.of(true))),
            new Edit.PutAcl(new Acl(
                    "Role:dev", List.of(AclInfo.entry("Topic:T", List.of("Pub"), List.of(), "Allow")), List.of())),
            new Edit.SetRoles("ann", List.of("dev")),
            new Edit.DeleteAcl("ann", ResourcePattern.of("Topic:a*"), true),
            new Edit.DeleteUser("bob"),
            new Edit.AlterSettings(
                    new SettingScope(SettingScope.Kind.USER, "ann"),
                    new SettingsChange(new TreeMap<>(Map.of("quota-in", "1/s")), List.of("quota-out"))));

    private static Request read(int code, EditRequest request) throws InvalidRequestException {
        return Command.of(code).orElseThrow().read(RequestEncoder.frame(request));
    }

    @Test
    void every_edit_survives_encoding() throws Exception {
        var expected = new ExpectedState(new TreeMap<>(Map.of("topic:T", "1", "access:bob", "2")));
        for (var request : List.<EditRequest>of(
                new EditRequest.PreviewEdits(EDITS),
                new EditRequest.ApplyEdits(EDITS, expected),
                new EditRequest.ApplyEdits(EDITS, expected, true)))
            assertThat(read(request.code(), request)).isEqualTo(request);
    }

    private static List<String> needs(EditRequest request) {
        return RequestEncoder.command(request).needs(request, Resource.ofCluster("c")).stream()
                .map(RequiredAccess::toString)
                .toList();
    }

    @Test
    void each_edit_needs_the_permissions_of_rocketmqs_request() {
        assertThat(EDITS)
                .map(edit -> String.join(", ", needs(new EditRequest.ApplyEdits(List.of(edit), ExpectedState.ANY))))
                .containsExactly(
                        "Topic:T Create",
                        "Group:G Create|Update",
                        "Topic:U Delete",
                        "Group:H Delete",
                        "Cluster:c Update, User:ann Super",
                        "Cluster:c Update, User:ann Super",
                        "Cluster:c Update, User:Role:dev",
                        "Cluster:c Update, User:ann",
                        "Cluster:c Update, User:ann",
                        "Cluster:c Update, User:bob",
                        "Settings:user:ann");
        assertThat(needs(new EditRequest.PreviewEdits(EDITS))).containsExactly("Cluster:c Get");
    }

    @Test
    void guarded_edits_are_rejected_under_the_unguarded_code() {
        assertThatThrownBy(() -> read(RequestCode.APPLY_EDITS, new EditRequest.ApplyEdits(EDITS, ExpectedState.ANY)))
                .hasMessageContaining("need request code 4082");
    }

    @Test
    void the_body_of_a_preview_is_not_applied() {
        assertThatThrownBy(() -> read(RequestCode.APPLY_GUARDED_EDITS, new EditRequest.PreviewEdits(EDITS)))
                .hasMessageContaining("expected is missing");
    }

    @Test
    void missing_roles_do_not_mean_no_roles() {
        assertThatThrownBy(() -> EditJson.read(Json.read("{\"type\":\"setRoles\",\"name\":\"ann\"}")))
                .hasMessageContaining("roles is missing");
        var none = new Edit.SetRoles("ann", List.of());
        assertThat(EditJson.read(EditJson.write(none))).isEqualTo(none);
    }

    @Test
    void an_invalid_pattern_or_scope_is_malformed() {
        assertThatThrownBy(
                        () -> EditJson.read(Json.read("{\"type\":\"deleteAcl\",\"name\":\"ann\",\"pattern\":\"x\"}")))
                .isInstanceOf(MalformedJsonException.class)
                .hasMessageContaining("invalid resource 'x'");
        assertThatThrownBy(() -> EditJson.read(Json.read("{\"type\":\"alterSettings\",\"name\":\"x\"}")))
                .isInstanceOf(MalformedJsonException.class)
                .hasMessageContaining("'x' is not a valid scope");
    }

    @Test
    void failures_without_a_type_field_keep_their_meaning() {
        var request = new EditRequest.PreviewEdits(EDITS);
        assertThat(EditResponses.read(request, new Result.Unknown("r")))
                .isEqualTo(new EditResult.Unknown(ResponseCode.SERVICE_NOT_AVAILABLE, "r"));
        for (int code : List.of(ResponseCode.TOPIC_NOT_EXIST, ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST))
            assertThat(EditResponses.read(request, Response.reject(code, "r")))
                    .isEqualTo(new EditRejection.NotFound(code, "r"));
    }

    @Test
    void edits_and_deletions_are_limited() throws Exception {
        for (var limit : Map.of(EDITS.get(0), EditRequest.MAX_EDITS, EDITS.get(2), EditRequest.MAX_DELETIONS)
                .entrySet()) {
            var full = new EditRequest.PreviewEdits(Collections.nCopies(limit.getValue(), limit.getKey()));
            var more = new EditRequest.PreviewEdits(Collections.nCopies(limit.getValue() + 1, limit.getKey()));
            assertThat(read(full.code(), full)).isEqualTo(full);
            assertThatThrownBy(() -> read(more.code(), more)).isInstanceOf(InvalidRequestException.class);
        }
    }

    @Test
    void every_result_survives_encoding_and_an_empty_success_is_unknown() {
        var request = new EditRequest.PreviewEdits(EDITS);
        var preview = Previews.of(
                List.of("a"),
                List.of(
                        new Difference.OfTopic(
                                "T", new TreeMap<>(Map.of("a", TopicConfig.of("T", 1, 6))), new TreeMap<>()),
                        new Difference.OfGroup(
                                "G", new TreeMap<>(), new TreeMap<>(Map.of("a", GroupConfig.named("G")))),
                        new Difference.OfValues("settings:cluster", new TreeMap<>(Map.of("k", "v")), new TreeMap<>())));
        for (var result : List.<EditResult>of(
                preview,
                new EditRejection.Conflict(ResponseCode.EDIT_CONFLICT, "r"),
                new EditRejection.NotFound(ResponseCode.NO_PERMISSION, "r"),
                new EditRejection.AlreadyExists(ResponseCode.NO_PERMISSION, "r"),
                new EditRejection.Denied(ResponseCode.NO_PERMISSION, "r"),
                new EditRejection.Invalid(ResponseCode.SYSTEM_ERROR, "r"),
                new EditRejection.Busy(ResponseCode.SYSTEM_BUSY, "r"),
                new EditRejection.Unsupported(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "r"),
                new EditResult.Unknown(ResponseCode.SYSTEM_ERROR, "r")))
            assertThat(EditResponses.read(request, EditResponses.write(result))).isEqualTo(result);
        assertThat(EditResponses.read(request, Response.ok())).isInstanceOf(EditResult.Unknown.class);
    }

    @Test
    void the_patch_between_two_configs_names_only_their_differences() {
        var before =
                ConfigPatch.NONE.withAttribute("a", "1").withAttribute("b", "2").applyTo(TopicConfig.of("T", 4, 7));
        var after = ConfigPatch.NONE
                .with(ConfigPatch.QUEUES, 2)
                .with(ConfigPatch.READ_WRITE, Permission.READ)
                .withoutAttribute("a")
                .applyTo(before);
        assertThat(ConfigPatch.between(before, after))
                .isEqualTo(ConfigPatch.NONE
                        .with("writeQueueNums", 2)
                        .with("perm", 5)
                        .withoutAttribute("a"));
    }
}
