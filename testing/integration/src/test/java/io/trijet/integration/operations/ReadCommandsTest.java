// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.tools.Main;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `trijet consume` against a real cluster: peeking, and bodies that are not text.
@Tag("long")
@Tag("patient")
final class ReadCommandsTest {
    @TempDir
    private Path directory;

    @Test
    void a_peek_starts_at_the_groups_offsets_and_leaves_the_group_alone() {
        assertThat(trijet("topic create peeked --queues 1")).startsWith("0\n");
        // The tags Aa and BB have the same hash.
        for (var options : List.of("first --tags Aa", "second --tags BB", "third --tags Aa"))
            assertThat(trijet("send peeked --message-group one --body " + options))
                    .startsWith("0\n");
        var consume = "consume peeked --group peekers --idle 60 ";

        assertThat(trijet(consume + "--peek --count 2 --tags Aa"))
                .startsWith("0\n")
                .contains("first", "third")
                .doesNotContain("second");
        assertThat(trijet("group status peekers")).startsWith("1\n").contains("unknown consumer group");

        assertThat(trijet(consume + "--count 1")).startsWith("0\n").contains("first");
        TestCluster.await("the commit")
                .untilAsserted(
                        () -> assertThat(trijet(consume + "--peek --count 1")).contains("second"));
        assertThat(trijet(consume + "--peek --count 2")).startsWith("0\n").contains("second", "third");
        assertThat(trijet("consume peeked --group peekers --peek --count 3 --idle 1"))
                .startsWith("1\n");
        assertThat(trijet(consume + "--count 1")).startsWith("0\n").contains("second");
    }

    @Test
    void a_compressed_binary_body_comes_back_as_it_was_sent() throws Exception {
        var body = new byte[10_000];
        new Random(1).nextBytes(body);
        var file = Files.write(directory.resolve("body"), body);
        assertThat(trijet("topic create binary-bodies --queues 1")).startsWith("0\n");
        assertThat(trijet("send binary-bodies --body-file " + file)).startsWith("0\n");
        var consume = "consume binary-bodies --group binary-readers --count 1 --idle 60 ";

        assertThat(standardOutput(consume + "--peek --bodies raw")).isEqualTo(body);
        assertThat(standardOutput(consume + "-o json"))
                .asString(UTF_8)
                .hasLineCount(1)
                .contains("\"bodyBase64\":\"" + Base64.getEncoder().encodeToString(body) + "\"");
    }

    @Test
    void the_command_that_deletes_a_groups_offsets_quotes_its_name() throws Exception {
        assertThat(trijet("topic create quoted --queues 1")).startsWith("0\n");
        assertThat(trijet("send quoted --body hello")).startsWith("0\n");
        assertThat(trijet("consume quoted --group billing|zone9 --count 1 --idle 60"))
                .startsWith("0\n");
        assertThat(trijet("group delete billing|zone9")).startsWith("0\n");

        TestCluster.await("the deletion")
                .untilAsserted(() -> assertThat(trijet("group status billing|zone9"))
                        .contains("'trijet group delete \"billing|zone9\" --with-offsets'"));
    }

    private static String[] arguments(String line) {
        return (line + " --namesrv " + SharedCluster.namesrv()).split(" ", -1);
    }

    private static String trijet(String line) {
        return Programs.runHere(Main.class, arguments(line));
    }

    private byte[] standardOutput(String line) throws Exception {
        var errors = directory.resolve("errors");
        var process = new ProcessBuilder(Programs.line("tools", arguments(line)))
                .redirectError(errors.toFile())
                .start();
        var bytes = process.getInputStream().readAllBytes();
        assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
        return bytes;
    }
}
