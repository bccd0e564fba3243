// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static io.trijet.integration.cluster.NodeCommands.at;
import static io.trijet.integration.cluster.NodeCommands.node;
import static io.trijet.integration.cluster.NodeCommands.trijet;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The data directories of released versions, as `StoredSet` filled them: `src/test/released/MODE-VERSION.tar.gz`, with
/// what it read there in `expected.tsv`.
final class ReleasedDataTest {
    @ParameterizedTest
    @CsvSource({"SINGLE,1,single-0.1.0", "SYNC,2,sync-0.1.0", "RAFT,3,raft-0.1.0"})
    void data_of_a_released_version_opens_whole(ClusterMode mode, int nodes, String name) throws Exception {
        Path directory = Files.createTempDirectory("trijet-test");
        var lines = unpack(name, directory);
        try (TestCluster cluster = TestCluster.startIn(directory, mode, nodes);
                Clients clients = new Clients(cluster.namesrv())) {
            assertThat(StoredSet.read(clients)).isEqualTo(lines);
        }
    }

    @Test
    void a_cluster_of_a_released_version_is_upgraded_and_moves_to_other_nodes() throws Exception {
        Path directory = Files.createTempDirectory("trijet-test");
        var lines = unpack("raft-0.1.0", directory);
        try (TestCluster cluster = TestCluster.startIn(directory, ClusterMode.RAFT, 3)) {
            TestCluster.writeArgumentFiles(directory);
            cluster.add(2);
            String[] add = {"add", at(cluster, "n3"), at(cluster, "n4")};
            assertThat(node(cluster, add)).contains("trijet upgrade --finish");
            assertThat(trijet(cluster, "upgrade", "--finish")).startsWith("0 ");
            for (String name : List.of("n3", "n4")) cluster.launch(name);
            assertThat(node(cluster, add)).startsWith("0 ");
            assertThat(node(cluster, "remove", "n0", "n1", "--linger", "0")).startsWith("0 ");
            for (String name : List.of("n0", "n1")) cluster.kill(name);
            try (Clients clients = new Clients(cluster.node("n3").namesrvAddress())) {
                assertThat(StoredSet.read(clients)).isEqualTo(lines);
            }
        }
    }

    /// Returns what is to be read there.
    private static SortedSet<String> unpack(String name, Path directory) throws Exception {
        Path packed = SourceTree.root().resolve("testing/integration/src/test/released/" + name + ".tar.gz");
        Process tar = new ProcessBuilder("tar", "-xzf", packed.toString(), "-C", directory.toString())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
        Path expected = directory.resolve("expected.tsv");
        var lines = new TreeSet<>(Files.readAllLines(expected));
        Files.delete(expected);
        return lines;
    }
}
