// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The data directories of released versions, as `StoredSet` filled them: `src/test/released/MODE-VERSION.tar.gz`, with
/// what it read there in `expected.tsv`.
@Tag("patient")
final class ReleasedDataTest {
    @Test
    void data_of_a_released_version_opens_whole() throws Exception {
        requireWhole(ClusterMode.RAFT, 3, "raft-0.1.0");
    }

    @ParameterizedTest
    @CsvSource({"SINGLE,1,single-0.1.0", "SYNC,2,sync-0.1.0"})
    @Tag("long")
    void released_data_of_the_other_modes_opens_intact(ClusterMode mode, int nodes, String name) throws Exception {
        requireWhole(mode, nodes, name);
    }

    private static void requireWhole(ClusterMode mode, int nodes, String name) throws Exception {
        Path directory = Files.createTempDirectory("trijet-test");
        var lines = unpack(name, directory);
        try (TestCluster cluster =
                        TestCluster.of(mode, nodes).in(directory).patient().start();
                Clients clients = new Clients(cluster.namesrv())) {
            assertThat(StoredSet.read(clients)).isEqualTo(lines);
        }
    }

    @Test
    @Tag("long")
    void a_cluster_of_a_released_version_is_upgraded_and_moves_to_other_nodes() throws Exception {
        Path directory = Files.createTempDirectory("trijet-test");
        var lines = unpack("raft-0.1.0", directory);
        try (TestCluster cluster = TestCluster.raft().patient().in(directory).start()) {

            cluster.add(2);
            String[] add = {"node", "add", cluster.at("n3"), cluster.at("n4")};
            assertThat(cluster.trijetHere(add)).contains("trijet upgrade --finish");
            assertThat(cluster.trijetHere("upgrade", "--finish")).startsWith("0 ");
            for (String name : List.of("n3", "n4")) cluster.launch(name);
            assertThat(cluster.trijetHere(add)).startsWith("0 ");
            assertThat(cluster.trijetHere("node", "remove", "n0", "n1", "--linger", "0"))
                    .startsWith("0 ");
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
