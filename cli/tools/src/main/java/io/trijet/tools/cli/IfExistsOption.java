// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.text.BooleanWords;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Map;
import picocli.CommandLine.Option;

/// A mixin that adds `--if-exists`, with which an unknown name is not an error.
///
/// Releases below feature level 4 always behaved that way. An environment variable has the option's effect, so that
/// their scripts run without being edited.
final class IfExistsOption {
    private static final String VARIABLE = "TRIJET_IF_EXISTS";

    static final String HINT = "with --if-exists or " + VARIABLE + "=true, this is not an error";

    @Option(names = "--if-exists", description = "do not fail if it does not exist (also: " + VARIABLE + "=true)")
    private boolean isGiven;

    boolean isSet() throws Failure {
        return isGiven || isSetIn(System.getenv());
    }

    /// Returns whether the variable is true. Throws a usage error if it is neither empty nor a Boolean.
    static boolean isSetIn(Map<String, String> environment) throws Failure {
        var text = environment.getOrDefault(VARIABLE, "");
        if (text.isBlank()) return false;
        return BooleanWords.read(text)
                .orElseThrow(
                        () -> new Failure(ExitCode.USAGE, VARIABLE + " is '" + text + "'", "set it to true or false"));
    }

    /// Returns the exit code for an unknown name. If that is an error, prints how to allow such names.
    int exitCode(Output output) throws Failure {
        if (isSet()) return ExitCode.DONE;
        output.report("trijet: " + HINT);
        return ExitCode.NO;
    }
}
