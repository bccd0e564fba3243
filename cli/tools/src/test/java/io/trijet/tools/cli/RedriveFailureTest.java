// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import org.junit.jupiter.api.Test;

/// What `trijet message again` reports when it stops halfway.
final class RedriveFailureTest {
    @Test
    void an_interrupted_redrive_reports_its_progress_and_the_message_in_doubt() {
        var cause = new Failure(ExitCode.TRY_AGAIN, "the leader of broker-c did not respond", "reload");

        var failure = MessageCommand.interrupted(cause, "7F01", 2, 13);

        assertThat(failure.code()).isEqualTo(ExitCode.TRY_AGAIN);
        assertThat(failure)
                .hasMessage(
                        "2 of 13 dead letters redriven, 10 not tried; 7F01: the leader of broker-c did not respond");
    }
}
