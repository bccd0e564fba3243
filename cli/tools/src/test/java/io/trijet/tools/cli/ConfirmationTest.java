// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ConfirmationTest {
    private static final List<String> WARNINGS = List.of("80 messages are deleted");

    private final List<String> screen = new ArrayList<>();

    private Confirmation typing(String answer) {
        return new Confirmation(Optional.of(prompt -> {
            screen.add(prompt);
            return answer;
        }));
    }

    @Test
    void a_terminal_is_asked_after_the_warnings() throws Failure {
        typing(" Yes ").ask(WARNINGS, screen::add);
        assertThat(screen).containsExactly("warning: 80 messages are deleted", "Continue? [y/N] ");
    }

    @Test
    void any_answer_but_yes_stops_the_command() {
        for (var answer : List.of("", "n", "yy"))
            assertThatThrownBy(() -> typing(answer).ask(WARNINGS, screen::add))
                    .isInstanceOfSatisfying(
                            Failure.class, failure -> assertThat(failure.code()).isEqualTo(ExitCode.REJECTED));
    }

    @Test
    void the_option_skips_the_question_but_not_the_warnings() throws Failure {
        CommandLine.populateCommand(typing("n"), "--yes").ask(WARNINGS, screen::add);
        assertThat(screen).containsExactly("warning: 80 messages are deleted");
    }

    @Test
    void a_script_is_warned_and_continues() throws Failure {
        var script = new Confirmation(Optional.empty());
        script.ask(WARNINGS, screen::add);
        assertThat(screen).containsExactly("warning: 80 messages are deleted");
        assertThat(script.isAvailable()).isFalse();
    }

    @Test
    void without_warnings_nothing_is_asked() throws Failure {
        typing("n").ask(List.of(), screen::add);
        assertThat(screen).isEmpty();
    }
}
