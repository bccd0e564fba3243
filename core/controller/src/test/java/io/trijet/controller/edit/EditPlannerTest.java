// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Permission;
import io.trijet.protocol.Previews;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.access.UserRules;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.edit.Preview;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.StorageConfig;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Plans edits against a catalog with three broker names, and applies the records.
final class EditPlannerTest {
    private static final List<String> BROKERS = List.of("a", "b", "c");
    private static final ConfigPatch NONE = ConfigPatch.NONE;
    private static final String SIZE = TopicSettings.RETENTION_SIZE.storedName();

    private final FeatureLevel level;
    private NodeConfig config = config(BROKERS);
    private BrokerState state = new BrokerState().after(new StateChange.LevelRaised(FeatureLevel.NEWEST));

    EditPlannerTest() throws IOException {
        level = FeatureLevel.open(new SimulatedDisk(new World(1)));
        level.raise(FeatureLevel.NEWEST);
    }

    private static NodeConfig config(List<String> brokers) {
        var member =
                new NodeConfig.Member(new NodeId("n0"), new Address("10.0.0.1", 10911), new Address("10.0.0.1", 9876));
        var settings = NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC);
        return new NodeConfig(
                "trijet",
                "c1",
                member.node(),
                List.of(member),
                brokers,
                ReplicationMode.ASYNC,
                settings.with(settings.limits().with(Limit.MAX_TOPICS, 3)));
    }

    private static Edit topic(String name, ConfigPatch patch) {
        return topic(name, patch, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.PRESENT);
    }

    private static Edit topic(String name, ConfigPatch patch, Edit.Mode mode, BrokerSelection brokers) {
        return new Edit.PutTopic(TopicConfig.of(name, 4, Permission.READ_WRITE), patch, mode, brokers);
    }

    private static Edit group(ConfigPatch patch) {
        return new Edit.PutGroup(GroupConfig.named("G"), patch, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.ALL);
    }

    private static UserInfo ann(String secret) {
        return new UserInfo("ann", Optional.of(secret), Optional.empty(), Optional.empty());
    }

    private EditPlan plan(ExpectedState expected, Edit... edits) {
        return EditPlanner.plan(
                new EditContext(config, state, level, EditContext.Purpose.APPLY), List.of(edits), expected);
    }

    private Preview preview(Edit... edits) {
        var plan = EditPlanner.plan(
                new EditContext(config, state, level, EditContext.Purpose.PREVIEW), List.of(edits), ExpectedState.ANY);
        return Previews.of(BROKERS, ((EditPlan.Accepted) plan).differences());
    }

    private List<StateChange> apply(Edit... edits) {
        return apply(ExpectedState.ANY, edits);
    }

    private List<StateChange> apply(ExpectedState expected, Edit... edits) {
        var plan = plan(expected, edits);
        assertThat(plan).isInstanceOf(EditPlan.Accepted.class);
        var records = ((EditPlan.Accepted) plan).records();
        for (var record : records) state = state.after(record);
        return records;
    }

    private void assertRejected(Class<? extends EditRejection> type, ExpectedState expected, Edit... edits) {
        assertThat(plan(expected, edits))
                .isInstanceOfSatisfying(
                        EditPlan.Rejected.class,
                        plan -> assertThat(plan.rejection()).isInstanceOf(type));
    }

    private void assertInvalid(Edit... edits) {
        assertRejected(EditRejection.Invalid.class, ExpectedState.ANY, edits);
    }

    private SortedMap<String, TopicConfig> stored() {
        return state.catalog().topicOnEach(BROKERS, "T");
    }

    @Test
    void deleting_a_missing_topic_has_no_event_and_spares_one_created_since() {
        var edit = new Edit.DeleteTopic("T", BrokerSelection.ALL);
        var missing = preview(edit).expected();
        assertThat(((EditPlan.Accepted) plan(missing, edit)).events()).isEmpty();

        apply(topic("T", NONE));
        assertRejected(EditRejection.Conflict.class, missing, edit);
        assertThat(((EditPlan.Accepted) plan(ExpectedState.ANY, edit)).events()).hasSize(1);
    }

    @Test
    void creating_a_group_again_keeps_its_settings() {
        assertThat(apply(group(NONE.with("consumeMessageOrderly", true).with("retryMaxTimes", 100))))
                .hasExactlyElementsOfTypes(StateChange.TopicsPut.class, StateChange.GroupsPut.class);
        assertThat(apply(group(NONE))).isEmpty();
    }

    @Test
    void a_change_of_the_same_topic_conflicts_and_other_changes_do_not() {
        apply(topic("T", NONE.withAttribute(SIZE, "1MiB")));
        var edit = topic("T", NONE.with(ConfigPatch.QUEUES, 2));
        var expected = preview(edit).expected();
        apply(topic("other", NONE), group(NONE));
        assertThat(plan(expected, edit)).isInstanceOf(EditPlan.Accepted.class);
        apply(topic("T", NONE.withAttribute(SIZE, "1GiB"), Edit.Mode.ALTER, BrokerSelection.of("c")));
        assertRejected(EditRejection.Conflict.class, expected, edit);
        apply(new Edit.DeleteTopic("T", BrokerSelection.ALL));
        assertRejected(EditRejection.Conflict.class, expected, edit);
    }

    @Test
    void a_topic_does_not_spread_to_a_broker_name_that_its_preview_did_not_show() {
        apply(topic("T", NONE, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.of("a")));
        var spread = topic("T", NONE, Edit.Mode.CREATE_IF_MISSING, BrokerSelection.ALL);
        var expected = preview(spread).expected();
        config = config(List.of("a", "b", "c", "d"));
        assertRejected(EditRejection.Conflict.class, expected, spread);
    }

    @Test
    void one_invalid_edit_rejects_the_list() {
        var valid = topic("T", NONE);
        assertInvalid(valid, group(NONE.with("retryMaxTimes", -2)));
        assertInvalid(valid, group(NONE.with("groupName", new JsonValue.Text("other"))));
        assertInvalid(valid, group(NONE.with("consumeEnable", JsonValue.NULL)));
        assertInvalid(valid, topic("U", NONE.with("perm", new JsonValue.Text("many"))));
        assertInvalid(valid, topic("U", NONE.withAttribute(PerBroker.BROKERS, "{}")));
        assertInvalid(valid, topic("U", NONE, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.of("d")));
        assertInvalid(valid, new Edit.DeleteTopic("U", new BrokerSelection.Named(List.of())));
        assertInvalid(valid, new Edit.DeleteTopic("T", BrokerSelection.ALL));
        assertRejected(
                EditRejection.NotFound.class,
                ExpectedState.ANY,
                valid,
                topic("U", NONE, Edit.Mode.ALTER, BrokerSelection.ALL));
        assertRejected(
                EditRejection.NotFound.class,
                ExpectedState.ANY,
                new Edit.PutGroup(GroupConfig.named("G"), NONE, Edit.Mode.ALTER, BrokerSelection.ALL));
    }

    @Test
    void limits_count_the_whole_list() {
        assertInvalid(topic("T", NONE), topic("U", NONE), topic("V", NONE), topic("W", NONE));
        assertInvalid(topic("T", NONE), topic("U", NONE), topic("V", NONE), group(NONE));
        assertThat(apply(topic("T", NONE), topic("U", NONE), topic("V", NONE), topic("V", NONE)))
                .hasSize(1);
    }

    @Test
    void retry_queues_are_limited() {
        apply(group(NONE.with("retryQueueNums", 64)));
        assertInvalid(group(NONE.with("retryQueueNums", 65)));
        assertInvalid(group(NONE.with("retryQueueNums", -1)));
    }

    private static Edit role(String name, int entryCount) {
        var entries = IntStream.range(0, entryCount)
                .mapToObj(i -> AclInfo.entry("Topic:T" + i, List.of("Pub"), List.of(), "Allow"))
                .toList();
        return new Edit.PutAcl(new Acl(RoleName.asUser(name), entries, List.of()));
    }

    @Test
    void roles_are_limited_in_the_cluster_and_for_each_user() {
        var names = IntStream.range(0, UserRules.MAX_ROLES)
                .mapToObj(i -> "role" + i)
                .toList();
        for (var name : names) apply(role(name, 1));
        assertInvalid(role("more", 1));
        assertThat(apply(role(names.getFirst(), 2))).hasSize(1);

        apply(new Edit.CreateUser(ann("s")), new Edit.SetRoles("ann", names.subList(0, UserRules.MAX_ROLES_OF_USER)));
        assertInvalid(new Edit.SetRoles("ann", names.subList(0, UserRules.MAX_ROLES_OF_USER + 1)));
    }

    @Test
    void policies_are_described_only_if_needed_and_no_more_than_fit_a_response() {
        var edits = IntStream.range(0, 50)
                .mapToObj(i -> role("r" + i, UserRules.MAX_POLICY_ENTRIES))
                .toList();
        var all = edits.toArray(Edit[]::new);
        assertThat(apply(all)).hasSize(50);
        var expected = preview(all[0], all[1]).expected();
        var context = new EditContext(config, state, level, EditContext.Purpose.PREVIEW);

        assertThat(((EditPlan.Accepted) plan(expected, all)).differences().size())
                .isEqualTo(2);
        assertThat(EditPlanner.plan(context, edits, ExpectedState.ANY))
                .isInstanceOf(EditPlan.Rejected.class)
                .asString()
                .contains("split the request");
    }

    @Test
    void separate_edits_cannot_grow_an_acl_without_limit() {
        var sources = Collections.nCopies(100_000, "10.0.0.1");
        var edits = IntStream.range(0, 2)
                .mapToObj(i -> AclInfo.entry("Topic:t" + i, List.of("Pub"), sources, "Allow"))
                .map(entry -> new Edit.PutAcl(new Acl(RoleName.asUser("dev"), List.of(entry), List.of())))
                .toList();

        assertThat(apply(edits.getFirst()).size()).isOne();
        assertThat(plan(ExpectedState.ANY, edits.getLast()).getClass()).isEqualTo(EditPlan.Rejected.class);
    }

    @Test
    void small_edits_cannot_rewrite_a_large_acl_without_limit() {
        var sources = Collections.nCopies(50_000, "10.0.0.1");
        var large = AclInfo.entry("Topic:large", List.of("Pub"), sources, "Allow");
        var edits = IntStream.rangeClosed(1, 256).mapToObj(i -> role("dev", i)).toArray(Edit[]::new);
        assertThat(plan(ExpectedState.ANY, edits)).isInstanceOf(EditPlan.Accepted.class);
        apply(new Edit.PutAcl(new Acl(RoleName.asUser("dev"), List.of(large), List.of())));

        assertThat(plan(ExpectedState.ANY, edits).getClass()).isEqualTo(EditPlan.Rejected.class);
        assertThat(apply(edits[0], edits[1])).hasSize(2);
    }

    @Test
    void policy_entries_are_limited() {
        apply(role("dev", UserRules.MAX_POLICY_ENTRIES));
        assertInvalid(role("dev", UserRules.MAX_POLICY_ENTRIES + 1));
    }

    @Test
    void an_edit_names_a_limited_number_of_attributes() {
        var patch = NONE;
        for (int i = 0; i < ConfigMerge.MAX_ATTRIBUTES; i++) patch = patch.withoutAttribute("a" + i);
        assertThat(apply(topic("T", patch))).hasSize(1);
        assertInvalid(topic("T", patch.withoutAttribute("more")));
    }

    private List<Preview.Risk> risks(Edit edit) {
        return preview(edit).warnings().stream().map(Preview.Warning::risk).toList();
    }

    @Test
    void a_preview_warns_of_changes_that_harm_messages() {
        apply(topic(
                "T",
                NONE.with("order", true)
                        .withAttribute(SIZE, "2MiB")
                        .withAttribute(TopicSettings.RETENTION.storedName(), "5")));
        assertThat(risks(topic(
                        "T", NONE.withoutAttribute(SIZE).withAttribute(TopicSettings.RETENTION.storedName(), "6"))))
                .isEmpty();
        for (var patch : List.of(
                NONE.withAttribute(SIZE, "1MiB"),
                NONE.withAttribute(TopicSettings.RETENTION.storedName(), "4"),
                NONE.withoutAttribute(TopicSettings.RETENTION.storedName())))
            assertThat(risks(topic("T", patch))).containsExactly(Preview.Risk.SHORTENS_RETENTION);
        assertThat(risks(topic("T", NONE.with("readQueueNums", 2)))).containsExactly(Preview.Risk.HIDES_QUEUES);
        assertThat(risks(topic("T", NONE.with(ConfigPatch.QUEUES, 2)))).containsExactly(Preview.Risk.MOVES_KEYS);
        assertThat(risks(new Edit.DeleteTopic("T", BrokerSelection.ALL)))
                .containsExactly(Preview.Risk.DELETES_MESSAGES);
    }

    @Test
    void a_preview_is_the_same_for_a_right_and_a_wrong_secret() {
        apply(new Edit.CreateUser(ann("right")));
        assertThat(preview(new Edit.AlterUser(ann("right"))))
                .isEqualTo(preview(new Edit.AlterUser(ann("wrong"))))
                .asString()
                .doesNotContain("right");
        assertThat(preview(new Edit.CreateUser(ann("right")))).isEqualTo(preview(new Edit.CreateUser(ann("wrong"))));
        assertRejected(EditRejection.AlreadyExists.class, ExpectedState.ANY, new Edit.CreateUser(ann("wrong")));
    }

    @Test
    void later_edits_see_the_users_and_roles_of_earlier_ones() {
        var entry = AclInfo.entry("Topic:T", List.of("Pub"), List.of("10.0.0.0/8"), "Allow");
        Edit[] edits = {
            new Edit.CreateUser(ann("s")),
            new Edit.PutAcl(new Acl(RoleName.asUser("dev"), List.of(entry), List.of())),
            new Edit.SetRoles("ann", List.of("dev"))
        };
        var expected = preview(edits).expected();
        assertThat(apply(expected, edits)).hasSize(3);
        assertThat(apply(expected, edits)).isEmpty();
        assertRejected(EditRejection.Conflict.class, expected, new Edit.AlterUser(ann("new")));
    }

    /// Each patch names one value, which `unnamed` removes from the comparison.
    @Test
    void random_edits_change_only_what_they_name_match_their_previews_and_can_be_repeated() {
        var random = new Random(1);
        var keys = List.of("readQueueNums", "writeQueueNums", "perm", "topicSysFlag", SIZE);
        var selections = List.of(
                BrokerSelection.ALL,
                BrokerSelection.PRESENT,
                BrokerSelection.of("a"),
                BrokerSelection.of("c"),
                new BrokerSelection.Named(List.of("a", "b")));
        for (int step = 0; step < 2000; step++) {
            var before = stored();
            var key = keys.get(random.nextInt(keys.size()));
            var patch = key.equals(SIZE)
                    ? NONE.withAttribute(SIZE, random.nextInt(1, 4) + "MiB")
                    : NONE.with(key, random.nextInt(1, 8));
            var mode = List.of(Edit.Mode.CREATE_OR_ALTER, Edit.Mode.CREATE_IF_MISSING, Edit.Mode.ALTER)
                    .get(random.nextInt(before.isEmpty() ? 2 : 3));
            var brokers = selections.get(random.nextInt(selections.size()));
            boolean deletes = random.nextInt(5) == 0;
            var edit = deletes ? new Edit.DeleteTopic("T", brokers) : topic("T", patch, mode, brokers);
            var preview = preview(edit);
            var records = apply(preview.expected(), edit);
            var after = stored();
            assertThat(preview.differences())
                    .as("step %d", step)
                    .containsExactly(new Difference.OfTopic("T", before, after));
            if (!deletes) assertThat(records).hasSize(before.equals(after) ? 0 : 1);
            if (!deletes && mode == Edit.Mode.ALTER) assertThat(after.keySet()).isEqualTo(before.keySet());
            before.forEach((broker, was) -> {
                boolean isSelected = !(brokers instanceof BrokerSelection.Named(var names)) || names.contains(broker);
                if (isSelected && deletes) assertThat(after).doesNotContainKey(broker);
                else if (!isSelected || mode == Edit.Mode.CREATE_IF_MISSING)
                    assertThat(after).containsEntry(broker, was);
                else
                    assertThat(unnamed(Objects.requireNonNull(after.get(broker)), key))
                            .isEqualTo(unnamed(was, key));
            });
            apply(preview.expected(), edit);
            assertThat(stored()).isEqualTo(after);
        }
    }

    private static List<JsonObject.Member> unnamed(TopicConfig topic, String key) {
        var named = new JsonValue.Text(key.equals(SIZE) ? "attributes" : key);
        return topic.toJson().members().stream()
                .filter(member -> !member.key().equals(named))
                .toList();
    }
}
