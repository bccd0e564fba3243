// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.answer.ChangeAnswers.Promotion;
import io.trijet.api.answer.Verification;
import io.trijet.tools.exit.Failure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ErrorResponseTest {
    @ParameterizedTest
    @CsvSource({"400, 2", "404, 2", "403, 77", "409, 77", "503, 75", "504, 75", "500, 70"})
    void a_status_becomes_an_exit_code(int status, int code) {
        assertThat(HttpApi.rejection(status, "{\"detail\":\"d\",\"hint\":\"h\"}".getBytes(UTF_8)))
                .hasMessage("d")
                .extracting(Failure::code, Failure::hint)
                .containsExactly(code, "h");
    }

    @Test
    void an_error_body_that_is_not_a_problem_document_is_shown_unchanged() {
        assertThat(HttpApi.rejection(500, "<html>oops</html>\n".getBytes(UTF_8)))
                .hasMessage("<html>oops</html>");
    }

    @Test
    void a_bare_port_inherits_the_host_of_the_previous_name_server() throws Exception {
        assertThat(Connections.parseNameServers("10.0.0.1:9876;9877; 10.0.0.2:9876;"))
                .map(Object::toString)
                .containsExactly("10.0.0.1:9876", "10.0.0.1:9877", "10.0.0.2:9876");
        assertThatThrownBy(() -> Connections.parseNameServers(" ; ")).isInstanceOf(Failure.class);
        assertThatThrownBy(() -> Connections.parseNameServers("a:b")).isInstanceOf(Failure.class);
    }

    @Test
    void a_promotion_reports_its_data_loss() {
        var direct = PromoteCommand.Outcome.of("n1", "broker-a", new Promotion(2049, 0, 0));
        assertThat(direct.toText())
                .contains("n1 is the leader of broker-a in term 2049")
                .contains("nothing was lost");
        var costly = new Promotion(5, 900, 3);
        assertThat(PromoteCommand.Outcome.of("n1", "broker-a", costly).toText()).contains("3 messages, 900 bytes");
        var silent = new Promotion(2049, -1, -1);
        assertThat(PromoteCommand.Outcome.of("n1", "broker-a", silent).toText()).contains("is unknown");
    }

    @Test
    void a_verification_result_is_printed_as_a_table() {
        var verdict = new Verification(10, 10, 0, 0, 0, 0, true, true, "", "n0", List.of());
        assertThat(VerifyCommand.toText(verdict)).contains("ACKNOWLEDGED").contains("yes");
    }
}
