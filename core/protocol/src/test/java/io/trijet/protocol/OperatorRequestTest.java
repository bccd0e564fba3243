// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.HaStatus;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.SettingScope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The encoding of operators' requests for other members, and the decoding of their results.
final class OperatorRequestTest {
    private static final AdminRequest.ViewMessage VIEW = new AdminRequest.ViewMessage(1, Optional.of("T"));
    private static final List<OperatorRequest<?>> SAMPLES = List.of(
            VIEW,
            new AdminRequest.ViewMessage(1, Optional.empty()),
            new AdminRequest.QueryMessage("T", "k", 1, 2, 3, Optional.of("K"), true),
            AdminRequest.QueryMessage.byKey("T", "k", 1),
            new AdminRequest.DescribeTopicStats("T"),
            new AdminRequest.DescribeConsumeStats("g", List.of()),
            new AdminRequest.DescribeConsumeStats("g", List.of("T")),
            new AdminRequest.DescribeConsumeStats("g", List.of("T", "U")),
            new AdminRequest.DescribeAccounts(Optional.of("g"), Optional.empty()),
            new AdminRequest.DescribeAccounts(Optional.empty(), Optional.of("T")),
            new AdminRequest.GroupsOfTopic("T"),
            new AdminRequest.DescribeDayTraffic(),
            new AdminRequest.BrokerRuntimeInfo(),
            new AdminRequest.DescribeHaStatus(),
            new AdminRequest.ChangeNodes("list"),
            new ConsoleRequest.DescribeNodeActivity(1, -1),
            new ConsoleRequest.DescribeShardTotals(),
            new ConsoleRequest.DescribeGroupActivity("g"),
            new ConsoleRequest.DescribeMessageProgress("g", "T", 1, 2, 3, 4),
            new ConsoleRequest.DescribeAttempts(List.of()),
            new ConsoleRequest.DescribeAttempts(List.of("g", "h")),
            new ConsoleRequest.MembersOfGroup("g"),
            new ConsoleRequest.ProducersOfTopic("T"),
            new ConsoleRequest.ReadQueue("T", 1, 2, true, false, 3),
            new ConsoleRequest.ReadQueue("T", 1, 2, false, true, 3),
            new ConsumerRequest.MinOffset("T", 1),
            new ConsumerRequest.SearchOffset("T", 1, 2, true),
            new ConsumerRequest.SearchOffset("T", 1, 2, false),
            new CatalogRequest.ResetOffset("T", "g", 1, OptionalInt.of(0), Optional.of(3L)),
            new CatalogRequest.ResetOffset("T", "g", -1, OptionalInt.empty(), Optional.empty()),
            new CatalogRequest.CreateGroup(GroupConfig.named("g"), true),
            new SettingsRequest.ChangeSettings(
                    SettingScope.CLUSTER, new SettingsChange(new TreeMap<>(Map.of("a", "1")), List.of("b"))));

    @Test
    void another_member_reads_each_request_as_it_was_submitted() throws InvalidRequestException {
        for (var request : SAMPLES)
            assertThat(RequestEncoder.command(request).read(RequestEncoder.frame(request)))
                    .isEqualTo(request);
    }

    @Test
    void every_operator_request_has_a_sample() {
        var declared = Stream.of(
                        AdminRequest.class,
                        ConsoleRequest.class,
                        ConsumerRequest.class,
                        CatalogRequest.class,
                        SettingsRequest.class,
                        UserRequest.class)
                .flatMap(area -> Stream.of(area.getPermittedSubclasses()))
                .filter(OperatorRequest.class::isAssignableFrom);

        assertThat(declared).allMatch(type -> SAMPLES.stream().anyMatch(type::isInstance));
    }

    @Test
    void a_failure_is_never_a_result_and_only_a_definite_one_is_a_rejection() {
        for (var request : SAMPLES) {
            assertThat(request.outcome(Response.reject(ResponseCode.SYSTEM_BUSY, "busy")))
                    .isEqualTo(new CallOutcome.Rejected<>(CallOutcome.Reason.OTHER, "busy"));
            assertThat(request.outcome(Response.reject(ResponseCode.FLUSH_SLAVE_TIMEOUT, "late")))
                    .isEqualTo(new CallOutcome.Unconfirmed<>("late"));
            assertThat(request.outcome(new Result.Unknown("lost"))).isEqualTo(new CallOutcome.Unknown<>("lost"));
        }
    }

    @Test
    void a_missing_topic_or_message_is_an_empty_result() {
        var noTopic = Response.reject(ResponseCode.TOPIC_NOT_EXIST, "");
        var noKey = Response.reject(ResponseCode.QUERY_NOT_FOUND, "");
        var noMessage = Response.reject(ResponseCode.SYSTEM_ERROR, "there is no message at physical offset 1");

        assertThat(result(new AdminRequest.DescribeTopicStats("T"), noTopic).queues())
                .isEmpty();
        assertThat(result(AdminRequest.QueryMessage.byKey("T", "k", 1), noKey)).isEmpty();
        assertThat(result(VIEW, noMessage)).isEmpty();
        assertThat(VIEW.outcome(Response.reject(ResponseCode.SYSTEM_ERROR, "failed"))
                        .failureMessage())
                .contains("failed");
    }

    @Test
    void responses_are_decoded() {
        var replicas = List.of(new HaStatus.Replica("h:1", 1, 2, true, 3, 4));
        var status = new HaStatus(true, new HaStatus.Self(0, 0, 0), replicas, 0, "");
        var groups = new NameList("groupList", List.of("g"));
        var page = new ConsoleRequest.ReadQueue.Page(List.of(), 7, true);

        assertThat(result(new AdminRequest.DescribeHaStatus(), Response.ok(status.encode())))
                .isEqualTo(replicas);
        assertThat(result(new AdminRequest.GroupsOfTopic("T"), Response.ok(groups.encode())))
                .containsExactly("g");
        assertThat(result(new ConsoleRequest.ReadQueue("T", 0, 0, false, false, 1), page.encode()))
                .isEqualTo(page);
        assertThat(result(new ConsumerRequest.MinOffset("T", 0), Response.ok(Fields.of("offset", "5"))))
                .isEqualTo(5);
        assertThat(result(VIEW, Response.ok())).isEmpty();
        assertThat(new AdminRequest.ChangeNodes("").outcome(Response.ok())).isEqualTo(CallOutcome.applied());
    }

    @Test
    void a_malformed_response_is_an_unknown_outcome() {
        for (var request : List.<OperatorRequest<?>>of(
                VIEW, new ConsumerRequest.MinOffset("T", 0), new AdminRequest.DescribeDayTraffic()))
            assertThat(request.outcome(Response.ok(HeapBytes.of("{")))).isInstanceOf(CallOutcome.Unknown.class);
    }

    @Test
    void a_pause_for_an_earlier_version_names_its_broker_and_keeps_the_other_settings() throws InvalidRequestException {
        var ordered = GroupConfig.named("g")
                .with(JsonObject.builder().put("consumeMessageOrderly", true).build());
        var call = new PauseGroupCall("b", ordered, true);

        var frame = RequestEncoder.frame(call.content(), call.header());
        var read = (CatalogRequest.CreateGroup)
                RequestEncoder.command(call.content()).read(frame);

        assertThat(frame.fields().get("bname")).isEqualTo("b");
        assertThat(read.onlyConsumeEnable()).isTrue();
        assertThat(read.group().orderly()).isTrue();
        assertThat(read.group().consumeEnabled()).isFalse();
        assertThat(call.outcome(Response.ok())).isEqualTo(CallOutcome.applied());
    }

    @Test
    void an_edit_is_forwarded_between_members_only_and_its_conflict_has_a_type() throws InvalidRequestException {
        var edit = new Edit.AlterSettings(SettingScope.CLUSTER, new SettingsChange(new TreeMap<>(), List.of("a")));
        var call = new EditCall(edit, new ExpectedState(new TreeMap<>(Map.of(edit.resource(), "digest"))));
        var command = RequestEncoder.command(call.content());

        assertThat(command.scope()).isEqualTo(Command.Scope.MEMBERS);
        assertThat(command.read(RequestEncoder.frame(call.content(), call.header())))
                .isEqualTo(call.content());
        assertThat(call.outcome(Response.reject(ResponseCode.EDIT_CONFLICT, "changed")))
                .isEqualTo(new CallOutcome.Rejected<>(CallOutcome.Reason.CONFLICT, "changed"));
    }

    private static <T> T result(OperatorCall<T> call, Response response) {
        return call.outcome(response).value().orElseThrow();
    }
}
