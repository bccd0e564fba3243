// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;

/// Creates, changes and deletes one resource of each kind with some version's commands, and checks the results with
/// this version's. All resources are called `name`.
public record AdminSession(TestCluster cluster, Commands commands, String name) {
    /// Runs a command against the cluster, and returns its exit code, a space, and its output.
    @FunctionalInterface
    public interface Commands {
        String run(String... arguments) throws Exception;
    }

    /// Runs the session, with its YAML file in `directory`.
    public void run(Path directory) throws Exception {
        var file = Files.writeString(directory.resolve(name + ".yaml"), """
                topics: { NAME: { queues: 3 } }
                groups: { NAME: { max-retries: 5 } }
                quotas: { 'topic:NAME': { out: 9/s } }
                """.replace("NAME", name));
        require(
                "topic create NAME --queues 2 --retention 30d",
                "group create NAME --ordered",
                "quota set --topic NAME --in 7/s",
                "user create NAME",
                "acl allow NAME Pub Topic:NAME",
                "user disable NAME");
        assertThat(commands.run("apply", "-f", file.toString())).startsWith("0 ");

        assertThat(cluster.trijetHere("topic", "list")).containsPattern(name + " +3 +3 +RW +720h");
        assertThat(cluster.trijetHere("group", "list")).containsPattern(name + " +true +true +true +5 ");
        assertThat(cluster.trijetHere("quota", "list")).containsPattern(name + " +7/s +- +9/s");
        assertThat(cluster.trijetHere("user", "list")).containsPattern(name + " +normal +disabled");
        assertThat(cluster.trijetHere("acl", "list")).contains("Topic:" + name);

        require(
                "acl remove NAME Topic:NAME",
                "user delete NAME",
                "quota remove --topic NAME",
                "group delete NAME",
                "topic delete NAME");
        assertThat(cluster.trijetHere("export")).startsWith("0 ").doesNotContain(name);
    }

    private void require(String... lines) throws Exception {
        for (var line : lines)
            assertThat(commands.run(line.replace("NAME", name).split(" ", -1)))
                    .as(line)
                    .startsWith("0 ");
    }
}
