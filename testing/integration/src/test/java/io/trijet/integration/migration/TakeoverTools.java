// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.RouteRefresh;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.cli.TakeoverCommand;
import io.trijet.tools.exit.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;

/// The commands `trijet takeover ...` in this process. `from` are the name servers of the old cluster's clients,
/// `own` those of this one.
record TakeoverTools(String from, String own) {
    private static final List<String> WAITING_FOR_CLIENTS = List.of("copy", "move", "back", "watch");

    /// What a command says; it must end well.
    String type(String... words) {
        var said = new StringWriter();
        type(said, words);
        return said.toString();
    }

    /// The same while it can be read in `said` what it says.
    void type(StringWriter said, String... words) {
        var line = new ArrayList<>(List.of(words));
        if (!line.contains("--from")) line.addAll(List.of("--from", from));
        if (WAITING_FOR_CLIENTS.contains(words[0]) && !line.contains("--route-poll"))
            line.addAll(List.of("--route-poll", RouteRefresh.QUICK.text()));
        line.addAll(List.of("--namesrv", own));
        int code = CommandLineProgram.parserOf(new TakeoverCommand())
                .setOut(new PrintWriter(said, true))
                .setErr(new PrintWriter(said, true))
                .execute(line.toArray(String[]::new));
        assertThat(code).as(line + "\n" + said).isEqualTo(ExitCode.DONE);
    }
}
