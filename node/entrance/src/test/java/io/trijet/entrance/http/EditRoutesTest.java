// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.EditCall;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.PauseGroupCall;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.FeatureLevel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes of settings and consumer groups over HTTP, on the leader and on its followers.
@Tag("long")
final class EditRoutesTest {
    @TempDir
    private Path directory;

    private final ApiCluster cluster = new ApiCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void a_change_is_rejected_if_its_scope_has_changed_since_the_preview() throws Exception {
        var other = cluster.start(directory, 3);
        for (var node : cluster.nodes(_ -> true)) {
            var stale = previewed(node);
            other.post("/v1/config", "{'set':{'retention':'900h','max-topics':'500'}}")
                    .is(200);
            var raised = settings(node);

            node.post("/v1/config", stale).is(409, "Conflict");
            assertThat(settings(node)).isEqualTo(raised);

            var fresh = previewed(node);
            node.post("/v1/config", fresh).is(200);
            node.post("/v1/config", fresh).is(200);
            assertThat(settings(node)).containsEntry("retention", "100h").containsEntry("max-topics", "500");
        }
        other.post("/v1/config", "{'set':{'retention':'1h'},'expected':''}").is(409, "Conflict");
        other.post("/v1/config", "{'set':{'retention':'soon'}}").is(400, "soon");
        other.post("/v1/config", "{'scope':'n0','set':{'retention':'1h'}}").is(400, "not a valid scope");
    }

    private static String previewed(ApiNode node) throws Exception {
        var change = "{'set':{'retention':'100h'}";
        return change + ",'expected':"
                + node.post("/v1/config/preview", change + "}").at("/expected") + "}";
    }

    private Map<String, String> settings(ApiNode node) {
        cluster.passSeconds(1);
        return node.broker().catalog().settings().of(SettingScope.CLUSTER);
    }

    @Test
    void a_pause_changes_nothing_else_on_any_broker_name() throws Exception {
        var first = cluster.start(directory, 3);
        var patch = ConfigPatch.NONE.with("consumeMessageOrderly", true);
        for (var shard : List.of("a", "b")) {
            var edit = new Edit.PutGroup(
                    GroupConfig.named("g"),
                    shard.equals("b") ? patch : ConfigPatch.NONE,
                    Edit.Mode.CREATE_OR_ALTER,
                    BrokerSelection.of(shard));
            submit(first, new EditCall(edit, ExpectedState.ANY));
        }
        var before = groups();

        for (var node : cluster.nodes(_ -> true)) {
            node.post("/v1/console/pause", "{'consumer':'g','paused':true}").is(200);
            assertThat(groups()).extracting(GroupConfig::consumeEnabled).containsExactly(false, false);
            submit(node, new PauseGroupCall("b", before.getLast(), false));
            assertThat(groups()).extracting(GroupConfig::consumeEnabled).containsExactly(false, true);
            node.post("/v1/console/pause", "{'consumer':'g','paused':false}").is(200);
            assertThat(groups()).isEqualTo(before);
        }
    }

    @Test
    void settings_quotas_and_pauses_can_be_changed_before_an_upgrade_is_finished() throws Exception {
        var first = cluster.startAtLevel(FeatureLevel.ACCOUNTS - 1, directory, 3);
        submit(first, new CatalogRequest.CreateGroup(GroupConfig.named("g"), false));
        var before = groups();

        for (var node : cluster.nodes(_ -> true)) {
            node.post("/v1/config", previewed(node)).is(200);
            node.post("/v1/config", "{'set':{'retention':'1h'},'expected':'x'}").is(409, "upgrade is finished");
            node.post("/v1/config", "{'set':{'retention':'soon'}}").is(400, "soon");
            assertThat(settings(node)).containsEntry("retention", "100h");
            node.post("/v1/config", "{'remove':['retention']}").is(200);
            assertThat(settings(node)).doesNotContainKey("retention");
            node.post("/v1/console/quota", "{'who':'topic:T','limits':{'in':'5/s'}}")
                    .is(200);

            node.post("/v1/console/pause", "{'consumer':'g','paused':true}").is(200);
            assertThat(groups()).extracting(GroupConfig::consumeEnabled).containsExactly(false, false);
            node.post("/v1/console/pause", "{'consumer':'g','paused':false}").is(200);
            assertThat(groups()).isEqualTo(before);
        }
    }

    private List<GroupConfig> groups() {
        cluster.passSeconds(1);
        return List.copyOf(cluster.node(0)
                .broker()
                .catalog()
                .groupOnEach(List.of("a", "b"), "g")
                .values());
    }

    private void submit(ApiNode node, OperatorCall<CallOutcome.Applied> call) throws InterruptedException {
        var result = new CompletableFuture<Result>();
        var broker = node.broker();
        broker.requests().submit("a", call, broker.config().own().broker(), result::complete);
        assertThat(call.outcome(cluster.await(result))).isEqualTo(CallOutcome.applied());
    }

    @Test
    void a_setting_that_no_replica_confirms_is_not_reported_as_unchanged() throws Exception {
        var node = cluster.start(directory, 2, "mode=sync", "groups=a");
        node.post("/v1/config", "{'set':{'max-topics':'400'}}").is(200);
        cluster.node(1).kill();
        cluster.passSeconds(5);

        node.post("/v1/config", "{'set':{'max-topics':'500'}}").is(504, "changed on this node");
        node.post("/v1/config", "{'set':{'retention':'soon'}}").is(400, "soon");
    }
}
