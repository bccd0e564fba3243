// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.edit.client.AdminDialect;
import io.trijet.protocol.edit.client.EditTransport;
import io.trijet.protocol.json.Json;
import io.trijet.tools.exit.Failure;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// An edit transport that waits for each response, so its futures are already complete. It serves one operation,
/// because it remembers the leaders. `brokerOrder` has all broker names, the controller's first.
record BlockingTransport(
        ClusterAdmin cluster, AdminDialect dialect, List<String> brokerOrder, Map<String, Address> leaders)
        implements EditTransport {
    /// The time for a leader to commit a full batch of edits.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// Creates a transport, fetching the cluster's broker names, leaders and dialect from a name server.
    static BlockingTransport to(ClusterAdmin cluster) throws Failure {
        var response = cluster.requests()
                .success(cluster.nameServers(), RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE, Response.NO_BODY);
        var names = new ArrayList<String>();
        var leaders = new TreeMap<String, Address>();
        for (var broker : ClusterInfo.fromJson(Json.read(response.body())).ownBrokers()) {
            names.add(broker.brokerName());
            var leader = broker.addresses().get(0L);
            if (leader != null) leaders.put(broker.brokerName(), Address.parse(leader));
        }
        if (names.isEmpty()) throw ClusterAdmin.noBroker();
        return new BlockingTransport(cluster, AdminDialect.of(response), names, leaders);
    }

    @Override
    public CompletableFuture<List<String>> brokerNames() {
        return completedFuture(brokerOrder);
    }

    /// Tells an earlier Trijet version from RocketMQ by asking the first leader for the settings of this broker
    /// name. A RocketMQ broker returns its own.
    @Override
    public CompletableFuture<Boolean> sharesCatalog(String brokerName) {
        if (dialect != AdminDialect.VERSION_5) return EditTransport.super.sharesCatalog(brokerName);
        return send(
                        brokerOrder.getFirst(),
                        RequestCode.GET_BROKER_CONFIG,
                        Fields.of("bname", brokerName),
                        Response.NO_BODY)
                .thenApply(settings ->
                        HeapBytes.text(settings.body()).lines().anyMatch(("brokerName=" + brokerName)::equals));
    }

    @Override
    public CompletableFuture<Response> send(String brokerName, int code, Fields fields, MemorySegment body) {
        try {
            var known = leaders.get(brokerName);
            var leader = known == null ? cluster.leaderOf(brokerName) : known;
            return completedFuture(
                    Response.of(new Requests(cluster.caller(), TIMEOUT, 1).send(List.of(leader), code, fields, body)));
        } catch (Failure e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Response> sendToAnyNode(int code, Fields fields, MemorySegment body) {
        try {
            return completedFuture(Response.of(cluster.requests().send(cluster.nameServers(), code, fields, body)));
        } catch (Failure e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
