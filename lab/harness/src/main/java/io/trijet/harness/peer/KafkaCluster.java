// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterPlan.Flush;
import io.trijet.harness.peer.PeerProcess.Program;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;

/// An Apache Kafka cluster of three nodes.
public final class KafkaCluster extends PeerCluster {
    private static final String NODE = "kafka.Kafka";
    private static final String STORAGE_TOOL = "kafka.tools.StorageTool";
    private static final int ID_BYTES = 16;

    /// The JVM options of Kafka's `kafka-run-class.sh`, plus logging of warnings and errors.
    private static final List<String> OPTIONS = List.of(
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");

    private final KafkaPlan plan;
    private final Path jars;

    private KafkaCluster(Path below, Path jars, int partitions, Flush flush) throws ClusterException {
        super(PeerProduct.KAFKA, below);
        this.plan = new KafkaPlan(directory(), firstPort(), partitions, flush);
        this.jars = jars;
    }

    /// Formats and starts a cluster in a new directory under `below`. Does not wait for the nodes to form a quorum;
    /// a connecting client does.
    public static KafkaCluster start(Path below, Path jars, int partitions, Flush flush)
            throws ClusterException, InterruptedException {
        return startOrClose(new KafkaCluster(below, jars, partitions, flush));
    }

    @Override
    void startProcesses() throws ClusterException, InterruptedException {
        format();
        for (int node : plan.nodes()) launch(KafkaPlan.name(node), node(node));
    }

    private void format() throws ClusterException, InterruptedException {
        var files = new LinkedHashMap<Path, String>();
        for (int node : plan.nodes()) files.put(plan.configFile(node), plan.config(node));
        write(files);
        var id = randomId();
        var names = new ArrayList<String>();
        for (int node : plan.nodes()) {
            var name = KafkaPlan.name(node) + "-format";
            var arguments =
                    List.of("format", "-t", id, "-c", plan.configFile(node).toString());
            launch(name, new Program(jars, OPTIONS, STORAGE_TOOL, arguments));
            names.add(name);
        }
        for (var name : names) awaitSuccess(name);
    }

    /// Returns a random cluster id like those of `StorageTool random-uuid`, which never begin with a dash.
    private static String randomId() {
        var bytes = new byte[ID_BYTES];
        new SecureRandom().nextBytes(bytes);
        bytes[0] &= 0x7f;
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private Program node(int node) {
        var heap = KafkaPlan.HEAP_MEBIBYTES + "m";
        var options = new ArrayList<>(List.of("-Xms" + heap, "-Xmx" + heap));
        options.addAll(OPTIONS);
        return new Program(jars, options, NODE, List.of(plan.configFile(node).toString()));
    }

    @Override
    public void beginTurn() throws ClusterException {
        requireAlive();
    }

    /// Leaves the nodes running with their default timeouts, because idle ones use little CPU time.
    @Override
    public void endTurn() throws ClusterException, InterruptedException {
        flushPageCache();
    }

    @Override
    List<String> brokerNames() {
        return plan.nodes().stream().map(KafkaPlan::name).toList();
    }

    @Override
    public String addresses() {
        return plan.addresses();
    }

    @Override
    public String describe() {
        return plan.describe();
    }
}
