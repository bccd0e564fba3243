// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.exit.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MainTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--help",
                "bench --help",
                "bench consume --help",
                "bench capacity --help",
                "bench turns --help",
                "bench overload --help",
                "chaos --help",
                "failover --help",
                "bug --help"
            })
    void every_command_explains_itself(String line) {
        var out = new StringWriter();
        int code = CommandLineProgram.parserOf(new Main())
                .setOut(new PrintWriter(out, true))
                .execute(line.split(" "));
        assertThat(code).isEqualTo(ExitCode.DONE);
        assertThat(out.toString()).contains("Usage: trijet");
    }
}
