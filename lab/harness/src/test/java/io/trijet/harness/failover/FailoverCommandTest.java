// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.tools.exit.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class FailoverCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--peer kafka --fault kill | --peer must be rocketmq, was 'kafka'",
                "--peer rocketmq --fault rolling | --peer requires --fault kill or pause",
                "--peer rocketmq --fault pause --watchdog | --watchdog does not apply",
                "--peer rocketmq --fault kill --nodes 5 | --nodes does not apply",
                "--peer rocketmq --fault kill --groups 3 | --broker-names does not apply",
                "--peer rocketmq --fault kill --one-address builtin | --one-address does not apply",
                "--peer rocketmq --fault kill --all-clients | --all-clients does not apply",
                "--peer rocketmq --fault kill --users | --users does not apply",
                "--peer rocketmq --fault kill --tls | --tls does not apply"
            })
    void an_option_that_rocketmq_would_ignore_is_rejected(String line, String message) {
        var command = new FailoverCommand();
        new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(line.split(" ", -1));

        assertThatThrownBy(command::call).isInstanceOf(Failure.class).hasMessageContaining(message);
    }
}
