// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// `trijet user rotate`: a new secret, without a pause for the clients that have the former one.
@Command(
        name = "rotate",
        description = {
            "Gives a user another secret. The one before stays valid for a while, so that clients can change one by one:",
            "'trijet user list' tells when each was last used, and --finish ends the former one sooner."
        })
final class RotateCommand implements Callable<Integer> {
    @Mixin
    private final BrokerContext context = new BrokerContext();

    @Mixin
    private final UserCommand.NewSecret secret = new UserCommand.NewSecret();

    @Parameters(paramLabel = "USER")
    private String user = "";

    @Option(
            names = "--overlap",
            paramLabel = "TIME",
            defaultValue = "24h",
            converter = Overlap.class,
            description = "how long both are valid, such as 30m, 24h or 7d (default: ${DEFAULT-VALUE})")
    private Duration overlap = Duration.ofDays(1);

    @Option(names = "--finish", description = "make the former secret void now, and no new one")
    private boolean isFinish;

    /// A number of minutes, hours or days.
    static final class Overlap implements ITypeConverter<Duration> {
        private static final Pattern FORM = Pattern.compile("(\\d{1,6})([smhd])");
        private static final Map<String, Duration> UNITS = Map.of(
                "s",
                Duration.ofSeconds(1),
                "m",
                Duration.ofMinutes(1),
                "h",
                Duration.ofHours(1),
                "d",
                Duration.ofDays(1));

        @Override
        public Duration convert(String text) {
            var parts = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
            var unit = parts.matches() ? UNITS.get(parts.group(2)) : null;
            if (unit == null)
                throw new TypeConversionException("expected a time such as 30m, 24h or 7d, was '" + text + "'");
            return unit.multipliedBy(Long.parseLong(parts.group(1)));
        }
    }

    @Override
    public Integer call() throws Failure, InterruptedException {
        if (!isFinish)
            return secret.give(context, user, value -> context.users().rotate(user, value, overlap));
        context.users().finishRotation(user);
        return UserCommand.isNow(context, user, "without the former secret");
    }
}
