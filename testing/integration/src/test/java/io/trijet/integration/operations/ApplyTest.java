// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.integration.client.MqAdmin;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.tree.SourceTree;
import io.trijet.tools.cli.ApplyCommand;
import io.trijet.tools.cli.ExportCommand;
import io.trijet.tools.exit.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `trijet apply` and `trijet export` with a running node.
@Tag("long")
@Tag("patient")
final class ApplyTest {
    @TempDir
    private Path directory;

    private String namesrv = "";

    private String apply(String text, String... options) throws Exception {
        var file = Files.writeString(directory.resolve("cluster.yaml"), text);
        var line = new String[options.length + 2];
        line[0] = "--file=" + file;
        line[1] = "--namesrv=" + namesrv;
        System.arraycopy(options, 0, line, 2, options.length);
        return Programs.runHere(new ApplyCommand(), line);
    }

    /// The example of the page.
    private static String description() throws Exception {
        var page = Files.readString(SourceTree.root().resolve("docs/apply.md"));
        int begin = page.indexOf("```yaml\n") + 8;
        return page.substring(begin, page.indexOf("```", begin)).replace("${SHOP_SECRET}", "of-the-shop");
    }

    private String mqadmin(String command) {
        return MqAdmin.run(namesrv, command);
    }

    @Test
    void apply_changes_a_cluster_to_match_a_file_and_prunes_only_when_confirmed() throws Exception {
        try (var cluster = TestCluster.of(ClusterMode.SINGLE, 1).patient().start()) {
            namesrv = cluster.namesrv();
            assertThat(apply(description(), "--dry-run"))
                    .startsWith(ExitCode.NO + "\n")
                    .contains(
                            "+ user shop: roles developers\n",
                            "+ policy shop Topic:orders: allow Pub,Sub\n",
                            "+ policy Role:developers Topic:dev-*: allow Pub,Sub\n",
                            "+ quota user:shop in-bytes: 10MB/s\n",
                            "+ setting cluster retention: 48h\n",
                            "+ group readers: max-retries 3\n",
                            "+ topic audit: queues 2, type FIFO\n",
                            "+ topic orders: queues 8\n");
            assertThat(mqadmin("topicList")).doesNotContain("audit");

            assertThat(apply(description())).startsWith(ExitCode.DONE + "\n").contains("made 10, changed 0, deleted 0");
            assertThat(mqadmin("topicList")).contains("audit", "orders");
            assertThat(mqadmin("listUser -c DefaultCluster")).contains("shop");
            assertThat(apply(description(), "--dry-run"))
                    .startsWith(ExitCode.DONE + "\n")
                    .endsWith("\nthe cluster matches the files\n");

            var exported = Programs.runHere(new ExportCommand(), "--namesrv=" + namesrv);
            assertThat(exported)
                    .startsWith(ExitCode.DONE + "\n")
                    .contains("Topic:orders", "roles:\n", "in-bytes: 10MB/s", "retention: 48h")
                    .doesNotContain("of-the-shop");
            var file = exported.substring(exported.indexOf('\n') + 1);
            assertThat(apply(file, "--dry-run", "--prune")).startsWith(ExitCode.DONE + "\n");

            assertThat(apply("settings: { cluster: { retention: soon } }", "--dry-run"))
                    .contains("retention", "'soon'")
                    .doesNotStartWith(ExitCode.NO + "\n");

            var less = "topics: { orders: { queues: 9 } }";
            assertThat(apply(less, "--prune"))
                    .startsWith(ExitCode.REJECTED + "\n")
                    .contains("- topic audit", "confirm with --yes; nothing was changed");
            assertThat(apply(less, "--dry-run"))
                    .contains("~ topic orders: queues 8 -> 9")
                    .doesNotContain("audit");
            assertThat(apply(less, "--prune", "--yes")).contains("made 0, changed 1, deleted 1");
            assertThat(mqadmin("topicList")).contains("orders", "readers").doesNotContain("audit");
        }
    }
}
