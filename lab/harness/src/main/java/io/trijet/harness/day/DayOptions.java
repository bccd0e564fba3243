// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options of `trijet chaos --day`.
public final class DayOptions {
    private static final List<DayEvent> SHORT = List.of(
            DayEvent.KILL, DayEvent.HANG, DayEvent.CUT_LINK, DayEvent.DEPLOY, DayEvent.CRASH, DayEvent.TRANSFER);

    /// The values of `--length`.
    enum Length {
        SHORT,
        WHOLE
    }

    @Option(
            names = "--length",
            paramLabel = "LENGTH",
            description = "with --day: whole (every event, about 8 minutes; default) or short (about 3 minutes)")
    private Optional<Length> length = Optional.empty();

    @Option(
            names = "--events",
            paramLabel = "EVENT",
            split = ",",
            description = "with --day: only these events, which may be repeated: ${COMPLETION-CANDIDATES}")
    private List<DayEvent> events = List.of();

    public boolean areGiven() {
        return length.isPresent() || !events.isEmpty();
    }

    /// Returns the selected events. Throws `IllegalArgumentException` if the options conflict.
    public List<DayEvent> events() {
        if (length.isPresent() && !events.isEmpty())
            throw new IllegalArgumentException("specify --length or --events, not both");
        if (!events.isEmpty()) return events;
        return length.orElse(Length.WHOLE) == Length.SHORT ? SHORT : List.of(DayEvent.values());
    }
}
