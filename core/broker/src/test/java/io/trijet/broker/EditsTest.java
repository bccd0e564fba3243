// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.EditRequest;
import io.trijet.protocol.EditResponses;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Credentials;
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
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Previews and edits on three nodes with three broker names.
final class EditsTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b", "broker-c");
    private static final Edit QUOTA = new Edit.AlterSettings(
            new SettingScope(SettingScope.Kind.USER, "ann"),
            new SettingsChange(new TreeMap<>(Map.of("quota-in", "1/s")), List.of()));
    private static final Edit DELETE = new Edit.DeleteTopic("T", BrokerSelection.ALL);

    private TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3, BROKERS, UnaryOperator.identity());

    private static Edit topic(String name, int queues) {
        return new Edit.PutTopic(
                TopicConfig.of(name, 1, Permission.READ_WRITE),
                ConfigPatch.NONE.with(ConfigPatch.QUEUES, queues),
                Edit.Mode.CREATE_OR_ALTER,
                BrokerSelection.PRESENT);
    }

    private static EditRequest apply(Edit... edits) {
        return new EditRequest.ApplyEdits(List.of(edits), ExpectedState.ANY);
    }

    private static EditResult ask(TestClient client, EditRequest request) {
        return EditResponses.read(request, Response.of(client.ask(request.code(), Fields.NONE, request.encode())));
    }

    /// Asks a follower of the first broker name, at the port of the second.
    private EditResult ask(EditRequest request) {
        return ask(new TestClient(cluster, cluster.node(1), 1), request);
    }

    private List<Integer> queues() {
        return cluster.node(0).broker().catalog().topicOnEach(BROKERS, "T").values().stream()
                .map(TopicConfig::writeQueues)
                .toList();
    }

    @Test
    void a_conflict_changes_nothing_of_the_list() {
        cluster.start();
        var edits = List.of(QUOTA, topic("T", 2));
        var preview = (Preview) ask(new EditRequest.PreviewEdits(edits));
        assertThat(queues()).isEmpty();
        assertThat(ask(apply(topic("T", 3)))).isInstanceOf(EditResult.Applied.class);
        assertThat(ask(new EditRequest.ApplyEdits(edits, preview.expected())))
                .isInstanceOf(EditRejection.Conflict.class);
        assertThat(queues()).containsExactly(3, 3, 3);
        assertThat(cluster.node(0).broker().catalog().settings().of("user:ann")).isEmpty();
    }

    @Test
    void only_a_deletion_needs_the_other_leaders() {
        cluster.start();
        cluster.node(2).kill();
        var client = new TestClient(cluster, cluster.node(0), 2);
        assertThat(ask(client, apply(topic("T", 2)))).isInstanceOf(EditResult.Applied.class);
        assertThat(queues()).containsExactly(2, 2, 2);
        assertThat(ask(client, apply(DELETE)))
                .isInstanceOfSatisfying(
                        EditResult.Unknown.class,
                        unknown -> assertThat(unknown.remark()).contains("remain on broker-c:"));
    }

    @Test
    void a_deletion_removes_the_messages_of_every_broker_name() {
        cluster.start();
        ask(apply(topic("T", 1)));
        var client = new TestClient(cluster, cluster.node(2), 2);
        assertThat(client.sendMessage("T", "old").code()).isZero();
        assertThat(storedCount(client)).isOne();
        assertThat(ask(apply(DELETE, new Edit.DeleteGroup("G", true, BrokerSelection.ALL))))
                .isInstanceOf(EditResult.Applied.class);
        ask(apply(topic("T", 1)));
        assertThat(storedCount(client)).isZero();
    }

    @Test
    void a_name_that_fits_no_header_is_rejected() {
        cluster.start();
        var name = "x".repeat(Limits.DEFAULT.headerBytes());

        for (var edit : List.<Edit>of(
                new Edit.DeleteTopic(name, BrokerSelection.ALL), new Edit.DeleteGroup(name, true, BrokerSelection.ALL)))
            assertThat(ask(apply(edit))).isInstanceOf(EditRejection.Invalid.class);
    }

    @Test
    void a_rejection_that_quotes_a_long_value_reaches_the_client() {
        cluster.start();
        var patch = ConfigPatch.NONE.withAttribute("a", "x".repeat(Limits.DEFAULT.headerBytes()));
        var edit = new Edit.PutTopic(
                TopicConfig.of("T", 1, Permission.READ_WRITE), patch, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.ALL);

        assertThat(ask(new EditRequest.PreviewEdits(List.of(edit)))).isInstanceOf(EditRejection.Invalid.class);
    }

    private long storedCount(TestClient client) {
        cluster.pass(Duration.ofSeconds(1));
        var queue = Fields.of("topic", "T", "queueId", "0");
        return Long.parseLong(TestClient.field(client.ask(RequestCode.GET_MAX_OFFSET, queue), "offset"))
                - Long.parseLong(TestClient.field(client.ask(RequestCode.GET_MIN_OFFSET, queue), "offset"));
    }

    @Test
    void a_repeated_edit_is_not_acknowledged_before_the_first_is_replicated() {
        cluster = new TestCluster(ReplicationMode.SYNC, 2);
        cluster.start();
        cluster.node(1).kill();
        var client = new TestClient(cluster, cluster.node(0));
        for (int attempt = 0; attempt < 2; attempt++)
            assertThat(ask(client, apply(QUOTA))).isInstanceOf(EditResult.Unknown.class);
        assertThat(ask(client, new EditRequest.PreviewEdits(List.of(QUOTA)))).isInstanceOf(Preview.class);
    }

    @Test
    void a_repeated_rotation_is_not_acknowledged_before_the_first_is_replicated() {
        cluster = new TestCluster(ReplicationMode.SYNC, 2);
        cluster.start();
        var client = new TestClient(cluster, cluster.node(0));
        assertThat(ask(client, apply(new Edit.CreateUser(ann("old"))))).isInstanceOf(EditResult.Applied.class);
        cluster.node(1).kill();
        var fields = Fields.of("username", "ann", "overlapMillis", "3600000");

        for (int code : List.of(RequestCode.AUTH_ROTATE_SECRET, RequestCode.AUTH_FINISH_ROTATION))
            for (int attempt = 0; attempt < 2; attempt++)
                assertThat(client.ask(code, fields, ann("new").encode()).code())
                        .as("request %d, attempt %d", code, attempt)
                        .isIn(ResponseCode.SLAVE_NOT_AVAILABLE, ResponseCode.FLUSH_SLAVE_TIMEOUT);
    }

    private static UserInfo ann(String secret) {
        return new UserInfo("ann", Optional.of(secret), Optional.empty(), Optional.empty());
    }

    @Test
    void an_isolated_leader_answers_no_preview_rejection_or_unchanged_edit() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        world.settle();
        var leader = world.leader();
        var line = world.connect();
        world.network.isolate(leader.machine.id());
        var asked = Stream.of(apply(topic("T", 1)), apply(topic("T", 0)), new EditRequest.PreviewEdits(List.of(DELETE)))
                .map(request -> world.post(leader, line, request.code(), Fields.NONE, request.encode()))
                .toList();
        world.world.runFor(20 * ConsumerWorld.SECOND);
        for (int number : asked) assertThat(line.answer(number)).isEmpty();
        assertThat(line.closedBecause()).contains("leader");
    }

    @Test
    void edits_are_not_forwarded_before_the_upgrade_is_finished() throws Exception {
        for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), FeatureLevel.ACCOUNTS - 1);
        cluster.start();
        cluster.node(0).kill();
        assertThat(ask(apply(topic("T", 1)))).isInstanceOf(EditRejection.Unsupported.class);
        assertThat(ask(new EditRequest.PreviewEdits(List.of(QUOTA)))).isInstanceOf(EditRejection.Unsupported.class);
    }

    @Test
    void a_permissive_cluster_guards_settings_but_not_topics() {
        var admin = new Credentials("admin", "first-secret");
        var access = new AccessSettings(
                AccessMode.PERMISSIVE, UserSecrets.sealedWith(new byte[32]), Optional.of(admin), false, 10);
        cluster = new TestCluster(ReplicationMode.RAFT, 3, BROKERS, settings -> settings.with(access));
        cluster.start();
        cluster.until(() -> cluster.node(1).broker().catalog().access().hasSuperUser());
        assertThat(ask(apply(topic("T", 1)))).isInstanceOf(EditResult.Applied.class);
        assertThat(ask(apply(topic("T", 2), QUOTA))).isInstanceOf(EditRejection.Denied.class);
        assertThat(ask(new EditRequest.ApplyEdits(List.of(QUOTA), ExpectedState.ANY, true)))
                .isInstanceOf(EditRejection.Unsupported.class);
        var client = new TestClient(cluster, cluster.node(1), 1);
        client.user = admin;
        assertThat(ask(client, apply(QUOTA))).isEqualTo(new EditResult.Applied(BROKERS, List.of()));
    }

    @Test
    void edits_whose_response_would_be_too_large_are_not_applied() {
        var limits = new Limits(16 << 10, 1 << 10, 32, 1 << 10, 100, 127, 255, 120, 5);
        cluster = new TestCluster(ReplicationMode.RAFT, 3, BROKERS, settings -> settings.with(limits));
        cluster.start();
        var edits = IntStream.range(0, 40).mapToObj(i -> topic("T" + i, 1)).toArray(Edit[]::new);
        assertThat(ask(apply(edits)))
                .isInstanceOf(EditRejection.Invalid.class)
                .asString()
                .contains("split the request");
        assertThat(cluster.node(0).broker().catalog().topicCount()).isZero();
    }
}
