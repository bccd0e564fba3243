// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.PeerAddresses;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.harness.cluster.ServerProfile;
import io.trijet.harness.cluster.TemporaryCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The cluster that a test asks for. Each method changes it and returns it; `start` ends the chain.
public final class ClusterSetup {
    /// A starved machine elects nobody by itself.
    private static final Map<String, String> PATIENT =
            Map.of("heartbeat", "500ms", "election-timeout-min", "5s", "election-timeout-max", "8s");

    private final Map<String, String> settings = new TreeMap<>(Map.of("retry-delay", "1s"));
    private ClusterShape shape;
    private Path directory = TemporaryCluster.place(Path.of(System.getProperty("java.io.tmpdir")), "trijet-test-");
    private NodeCommand command = Programs.node();
    private List<String> hosts = List.of();
    private PeerAddresses ways = PeerAddresses.direct();
    private RouteRefresh refresh = RouteRefresh.QUICK;
    private boolean hasSparePorts;
    private boolean isServer;

    ClusterSetup(ClusterMode mode, int nodes) {
        shape = new ClusterShape(mode, nodes, mode.defaultShards(), ClusterPlan.Flush.SYNC);
    }

    public ClusterSetup brokerNames(int count) {
        shape = new ClusterShape(shape.mode(), shape.nodes(), count, shape.flush());
        return this;
    }

    /// Keys of every node's configuration.
    public ClusterSetup with(Map<String, String> keys) {
        settings.putAll(keys);
        return this;
    }

    public ClusterSetup with(String key, String value) {
        return with(Map.of(key, value));
    }

    /// With long time-outs between the nodes: for tests in which no failure has to be detected in time.
    public ClusterSetup patient() {
        return with(PATIENT);
    }

    /// With the event loops and the collector of the `ServerProfile`. A `ServerLoad` requires this.
    public ClusterSetup onServers() {
        isServer = true;
        return with(ServerProfile.SETTINGS);
    }

    /// The directory may hold a stopped cluster. It is gone in the end.
    public ClusterSetup in(Path place) {
        directory = place;
        return this;
    }

    public ClusterSetup startedBy(NodeCommand other) {
        command = other;
        return this;
    }

    /// Each node at an address of its own.
    public ClusterSetup on(List<String> addresses) {
        hosts = addresses;
        return this;
    }

    /// Members reach each other by these addresses.
    public ClusterSetup through(PeerAddresses addresses) {
        ways = addresses;
        return this;
    }

    /// Each node has ports for nine broker names more.
    public ClusterSetup growing() {
        hasSparePorts = true;
        return this;
    }

    /// Sets the interval that the nodes, and the clients and commands of the `TestCluster`, assume.
    public ClusterSetup refreshing(RouteRefresh other) {
        refresh = other;
        return this;
    }

    /// Formats the nodes, and starts none.
    public TestCluster format() throws Exception {
        // The key matters only for new broker names, and released versions do not know it.
        if (hasSparePorts && refresh != RouteRefresh.DEFAULT) settings.putIfAbsent("route-refresh", refresh.text());
        var options = new TemporaryCluster.Options(shape, directory, ways, settings, hosts);
        var spare =
                hasSparePorts ? Optional.of(PortPlan.startingAt(TestCluster.freeBlock())) : Optional.<PortPlan>empty();
        var nodes = isServer ? ServerProfile.applyTo(command) : command;
        return new TestCluster(TemporaryCluster.formatted(options, nodes), spare, refresh);
    }

    /// Returns when everyone is in sync, and each broker name is with its preferred leader.
    public TestCluster start() throws Exception {
        var cluster = format();
        try {
            cluster.bringBack();
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }
}
