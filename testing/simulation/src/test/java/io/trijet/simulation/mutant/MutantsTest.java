// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The planted faults of `./trijet mutants` fit the sources as they are now: whether each is noticed is a
/// longer hunt.
final class MutantsTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final String HEAD = "Mutant: b is lost\nCaught by: sim --mode raft\nSeeds: 3\n";
    private static final String DIFF = "\n--- a/A.java\n+++ b/A.java\n@@ -1,2 +1,2 @@\n a\n-b\n+c\n";

    static List<MutantPatch> patches() throws IOException {
        return MutantPatch.allIn(Path.of("mutants"));
    }

    @Test
    void there_is_a_patch_for_each_planted_fault() throws IOException {
        assertThat(patches()).hasSizeGreaterThanOrEqualTo(29);
    }

    @ParameterizedTest
    @MethodSource("patches")
    void every_patch_applies_and_names_the_check_that_must_catch_it(MutantPatch patch) throws IOException {
        assertThat(patch.head("Mutant")).isPresent();
        var by = patch.caughtBy();
        assertThat(String.join(" ", by)).matches("sim( --.+)?|test [a-z]+ [a-zA-Z.]+(#\\w+)?");
        if (patch.isForSeeds()) assertThat(patch.head("Seeds").orElse("")).matches("[0-9]+");
        assertThat(patch.applied(ROOT)).isNotEmpty();
    }

    @Test
    void a_hunk_applies_only_where_its_text_occurs_once(@TempDir Path directory) throws IOException {
        var patch =
                new MutantPatch(Path.of("1-lost.patch"), (HEAD + DIFF).lines().toList());
        Files.writeString(directory.resolve("A.java"), "b\na\nb\n");
        assertThat(patch.applied(directory)).isEqualTo(Map.of("A.java", "b\na\nc\n"));
        for (var text : List.of("a\nb\na\nb\n", "a\n")) {
            Files.writeString(directory.resolve("A.java"), text);
            assertThatThrownBy(() -> patch.applied(directory)).hasMessageContaining("1-lost no longer applies");
        }
    }

    @Test
    void a_new_hint_replaces_the_old_one_and_keeps_the_rest(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("1-lost.patch"), HEAD + DIFF);
        for (var hint : List.of("7", "2")) {
            MutantPatch.allIn(directory).getFirst().writeHint(hint);
            assertThat(Files.readString(file)).isEqualTo(HEAD + "Hint: " + hint + "\n" + DIFF);
        }
    }

    @Test
    void the_parts_have_each_mutant_once() {
        var all = List.of(1, 2, 3, 4, 5);
        assertThat(MutantHunt.part(all, "1/2")).contains(List.of(1, 3, 5));
        assertThat(MutantHunt.part(all, "2/2")).contains(List.of(2, 4));
        for (var wrong : List.of("0/2", "3/2", "1/0", "2"))
            assertThat(MutantHunt.part(all, wrong)).isEmpty();
    }
}
