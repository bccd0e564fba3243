// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.answer.AnswerJson;
import io.trijet.lab.http.LabProblem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ComparisonsTest {
    @TempDir
    private Path directory;

    private static Comparisons.Kept ended(long millis, String mode) {
        return new Comparisons.Kept(millis, AnswerJson.MAPPER.readTree("{\"modes\":[{\"mode\":\"" + mode + "\"}]}"));
    }

    @Test
    void the_last_comparison_is_read_back_from_disk() throws IOException {
        new Comparisons(directory).keep(ended(1_000, "async"));
        new Comparisons(directory).keep(ended(2_000, "raft"));
        assertThat(new Comparisons(directory).last()).contains(ended(2_000, "raft"));
        assertThat(directory).isDirectoryNotContaining("glob:**.new");
    }

    @Test
    void there_is_no_last_comparison_before_the_first_run() throws IOException {
        var none = new Comparisons(directory);
        assertThat(none.last()).isEmpty();
        assertThatThrownBy(none::lastReport)
                .isInstanceOf(LabProblem.class)
                .hasMessageContaining("no comparison has been run yet");
    }
}
