// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet user rotate`: issues a new secret without downtime for the clients that have the old one.
@Command(
        name = "rotate",
        description = {
            "Gives a user a new secret, and keeps the old one valid for a while.",
            "Clients can then switch one by one. 'trijet user list' shows when"
                    + " each secret was last used, and --finish revokes the old one early."
        })
final class RotateCommand implements Callable<Integer> {
    @Mixin
    private final CommandContext context = new CommandContext();

    @Mixin
    private final UserCommand.NewSecret secret = new UserCommand.NewSecret();

    @Parameters(paramLabel = "USER")
    private String user = "";

    @Option(
            names = "--overlap",
            paramLabel = "TIME",
            defaultValue = "24h",
            converter = UnitOptions.Time.class,
            description = "how long both are valid, such as 30m, 24h or 7d (default: ${DEFAULT-VALUE})")
    private Duration overlap = Duration.ofDays(1);

    @Option(names = "--finish", description = "revoke the old secret now, without creating a new one")
    private boolean isFinish;

    @Override
    public Integer call() throws Failure, InterruptedException {
        if (!isFinish)
            return secret.give(context, user, value -> context.users().rotate(user, value, overlap));
        context.users().finishRotation(user);
        return UserCommand.printUserState(context, user, "without the former secret");
    }
}
