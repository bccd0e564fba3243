// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes of voters, racks and broker names over HTTP, and by nodes that request to join.
@Tag("long")
final class MembershipRoutesTest {
    @TempDir
    private Path directory;

    private final ApiCluster cluster = new ApiCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void a_change_that_no_majority_confirms_has_an_unknown_outcome_and_is_recorded() throws Exception {
        // The leader must outlast the followers until the request has arrived.
        cluster.start(directory, 3, "heartbeat=500ms", "election-timeout-min=5s", "election-timeout-max=8s");
        cluster.passSeconds(60);
        var leader = cluster.nodes(node -> node.leads("a")).getFirst();
        leader.post("/v1/voters", "{'nodes':['n0','n1','n2'],'racks':{'n0':'x'}}")
                .is(200);
        cluster.nodes(node -> !node.leads("a")).forEach(node -> node.machine.pause());

        leader.post("/v1/voters", "{'nodes':['n0','n1','n2'],'racks':{'n0':'y'}}")
                .is(504, "may still take effect");

        cluster.eventually(
                () -> assertThat(leader.broker().parts().events().after(0, 0).toString())
                        .contains("outcome unknown"));
    }

    @Test
    void a_node_is_removed_only_after_it_has_stopped_voting() throws Exception {
        var node = cluster.start(directory, 4);
        node.post("/v1/voters", "{'left':['n3']}").is(409, "n3 is still a voter");

        node.post("/v1/voters", "{'nodes':['n0','n1','n2'],'leaving':['n3']}").is(200);
        cluster.passSeconds(10);
        var voters = node.get("/v1/voters");
        voters.has("/groups/1/voters", "['n0','n1','n2']");
        voters.has("/members", "['n0','n1','n2','n3']");

        node.post("/v1/voters", "{'left':['n3']}").is(200);
        cluster.passSeconds(2);
        node.post("/v1/voters", "{'left':['n3']}").has("/members", "['n0','n1','n2']");
    }

    @Test
    void a_new_node_gets_its_rack_and_does_not_vote_before_it_runs() throws Exception {
        var node = cluster.start(directory, 3);

        node.post("/v1/voters", "{'nodes':['n0','n1','n2','n3'],'coming':'n3@127.0.0.4:10912','racks':{'n3':'r'}}")
                .is(200);
        cluster.passSeconds(2);

        var voters = node.get("/v1/voters");
        voters.has("/wanted", "['n0','n1','n2','n3']");
        voters.has("/groups/0/voters", "['n0','n1','n2']");
        voters.has("/racks", "[{'node':'n3','rack':'r'}]");
        voters.has("/warnings", "[]");
    }

    @Test
    void dry_runs_and_rejected_changes_leave_the_nodes_as_they_are() throws Exception {
        var node = cluster.start(directory, 5, "n1:voter-changes=false");

        for (var isDryRun : List.of("true", "'true'", "1"))
            node.post("/v1/voters", "{'nodes':['n0','n1','n2'],'copies':'3','dryRun':" + isDryRun + "}")
                    .is(200);
        node.post("/v1/voters", "{'nodes':['n0','n1'],'dryRun':true}").is(409, "two voters");
        node.post("/v1/voters", "{'nodes':['n0','n1','n9']}").is(409, "unknown node [n9]");
        cluster.node(1).post("/v1/voters", "{'nodes':['n0','n1','n2']}").is(409, "voter-changes is off");
        cluster.node(4).kill();
        cluster.passSeconds(5);
        node.post("/v1/voters", "{'nodes':['n0','n1','n4']}").is(409, "n4 is down");

        assertThat(node.broker().nodeList().isAsFormed()).isTrue();
    }

    @Test
    void a_malformed_field_is_rejected_instead_of_being_treated_as_omitted() throws Exception {
        var node = cluster.start(directory, 4);
        var fields = """
        'dryRun':'yes'
        'dryRun':[true]
        'copies':'all'
        'copies':-1
        'leaving':'n3'
        'leaving':[['n3']]
        'left':'n3'
        'coming':['n4@127.0.0.5:10912']
        'coming':'n4'
        'racks':['n0=r']
        'racks':{'n0':['r']}
        'racks':{'n0':'r 1'}
        """;

        assertThat(fields.lines())
                .allSatisfy(field -> node.post("/v1/voters", "{'nodes':['n0','n1','n2']," + field + "}")
                        .is(400));
        assertThat(node.broker().nodeList().isAsFormed()).isTrue();
    }

    @Test
    void a_join_needs_permission_and_without_a_secret_a_loopback_address() throws Exception {
        var node = cluster.start(directory, 3, "n1:voter-changes=false");

        assertThat(join(cluster.node(1), "127.0.0.4").orElseThrow()).contains("voter-changes is off");
        assertThat(join(node, "192.0.2.1").orElseThrow()).contains("set secret-file");
        assertThat(join(node, "127.0.0.4")).isEmpty();

        cluster.passSeconds(1);
        assertThat(node.broker().members()).contains(new NodeId("n3"));
    }

    /// Returns the reason for a rejection. The network is simulated, so nothing connects to the host.
    private Optional<String> join(ApiNode member, String host) throws InterruptedException {
        var listed = new ListedNodes(member.config, member.broker());
        var coming = new TreeMap<>(Map.of(new NodeId("n3"), new Address(host, 10912)));
        var rejection = new CompletableFuture<Optional<String>>();
        listed.change(
                listed.nodes().after(member.broker().members(), coming, Set.of()),
                outcome -> rejection.complete(outcome.failureMessage()));
        return cluster.await(rejection);
    }

    @Test
    void a_broker_name_is_added_once_and_opens_after_every_node_has_it() throws Exception {
        var node = cluster.start(directory, 3, "route-refresh=2s");
        node.post("/v1/broker-names", "{'name':'c d'}").is(400);

        node.post("/v1/broker-names", "{'name':'c'}").is(200);
        cluster.passSeconds(2);
        openAddedShard(node);
        openAddedShard(cluster.node(1));
        node.post("/v1/broker-names", "{'name':'c'}")
                .has("/brokerNames/2", "{'name':'c','state':'coming','missingOn':['n2']}");
        assertThat(node.get("/v1/recovery").at("").findValuesAsString("brokerName"))
                .containsExactly("a", "b");

        openAddedShard(cluster.node(2));
        cluster.passSeconds(15);
        assertThat(node.get("/v1/broker-names").at("").findValuesAsString("state"))
                .containsExactly("open", "open", "open");
    }

    private void openAddedShard(ApiNode node) {
        var opener = node.broker().newShards();
        node.machine.lane("c").run(() -> opener.open(opener.next().orElseThrow(), _ -> {}));
        cluster.passSeconds(3);
    }

    @Test
    void a_standalone_node_rejects_what_needs_raft() throws Exception {
        var node = cluster.start(directory, 1, "mode=single", "groups=a");

        node.post("/v1/broker-names", "{'name':'c'}").is(409, "only in mode raft");
        node.post("/v1/voters", "{'nodes':['n0'],'copies':3}").is(409, "only in mode raft");
        node.post("/v1/zones/relax", "{}").is(409, "nothing to relax");
        node.post("/v1/recovery", "{'brokerNames':['a']}").has("/brokerNames/0/verdict", "'refused'");
    }

    @Test
    void a_route_without_a_dry_run_rejects_one_instead_of_making_an_unaudited_change() throws Exception {
        var node = cluster.start(directory, 1);

        node.post("/v1/broker-names", "{'name':'c','dryRun':true}").is(400, "dryRun");
        node.post("/v1/drain", "{'dryRun':true}").is(400, "dryRun");

        assertThat(node.broker().nodeList().added()).isEmpty();
        assertThat(node.broker().view().drained()).isFalse();
        node.post("/v1/drain", "{'dryRun':false}").is(200);
    }
}
