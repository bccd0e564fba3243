// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.tools.exit.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class ChaosCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--day --ci | specify exactly one",
                "--day --mode sync | --day needs mode raft",
                "--day --minutes 3 | --minutes does not apply",
                "--day --tls | --tls does not apply",
                "--day --length short --events cut-link | not both",
                "--ci --events kill | belong to --day",
                "--ci --upgrade-from HEAD | belong to --day",
                "--day --events upgrade | need --upgrade-from",
                "--ci --seed 1 | --seed belongs to"
            })
    void an_option_that_would_be_ignored_is_rejected(String line, String message) {
        var command = new ChaosCommand();
        new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(line.split(" ", -1));

        assertThatThrownBy(command::call).isInstanceOf(Failure.class).hasMessageContaining(message);
    }
}
