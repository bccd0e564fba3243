// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.lab.operation.ToolRunner.Line;
import org.junit.jupiter.api.Test;

final class LineTest {
    @Test
    void a_step_line_is_prefixed_with_its_side_or_mode() {
        assertThat(Line.step("{\"type\":\"step\",\"step\":\"naive\",\"text\":\"one node\"}"))
                .contains("naive: one node");
        assertThat(Line.step("{\"type\":\"step\",\"mode\":\"raft\",\"step\":\"disk\",\"text\":\"it dies\"}"))
                .contains("raft: it dies");
        assertThat(Line.step("{\"type\":\"step\",\"step\":\"make-room\",\"text\":\"your nodes n0 are stopped\"}"))
                .contains("your nodes n0 are stopped");
    }

    @Test
    void progress_and_result_lines_are_not_steps() {
        assertThat(Line.step("{\"type\":\"progress\",\"step\":\"measure\",\"done\":1,\"total\":2}"))
                .isEmpty();
        assertThat(Line.step("{\"bug\":1,\"title\":\"one copy\"}")).isEmpty();
    }

    @Test
    void a_line_without_a_type_is_the_result() {
        assertThat(Line.isResult("{\"bug\":1,\"title\":\"one copy\"}")).isTrue();
        assertThat(Line.isResult("{\"type\":\"done\",\"result\":{\"mode\":\"raft\"}}"))
                .isFalse();
    }
}
