// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.Limits;
import io.trijet.protocol.NameRules;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The topic of `send` and `consume`: an argument, as for all other commands, or the option `--topic`.
final class TopicArgument {
    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "the topic")
    private Optional<String> argument = Optional.empty();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "the same as the argument")
    private Optional<String> option = Optional.empty();

    boolean isGiven() {
        return argument.isPresent() || option.isPresent();
    }

    boolean isArgument() {
        return argument.isPresent();
    }

    /// Returns the topic name. Throws a usage error unless exactly one valid name was given.
    String name() throws Failure {
        if (argument.isPresent() == option.isPresent())
            throw new Failure(ExitCode.USAGE, "specify exactly one topic", "as an argument or with --topic");
        var name = argument.or(() -> option).orElseThrow();
        var fault = NameRules.validateTopic(name, Limits.DEFAULT);
        if (fault.isPresent()) throw new Failure(ExitCode.USAGE, fault.get().message(), "");
        return name;
    }
}
