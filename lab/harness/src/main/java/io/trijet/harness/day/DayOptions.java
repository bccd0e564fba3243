// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The options of `trijet chaos --day`.
public final class DayOptions {
    static final String UPGRADE_FROM = "--upgrade-from";

    private static final List<DayEvent> WHOLE =
            Stream.of(DayEvent.values()).filter(event -> !event.isUpgradeStep()).toList();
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

    @Option(
            names = UPGRADE_FROM,
            paramLabel = "COMMIT",
            description = "with --day: start the nodes with the build of this commit, and upgrade them one at a time"
                    + " before the other events (it is built once in ~/.cache/trijet)")
    private Optional<String> upgradeFrom = Optional.empty();

    public boolean areGiven() {
        return length.isPresent() || !events.isEmpty() || upgradeFrom.isPresent();
    }

    /// Returns the git revision with which the nodes start, if the day has an upgrade.
    public Optional<String> upgradeFrom() {
        return upgradeFrom;
    }

    /// Returns the selected events. Throws `IllegalArgumentException` if the options conflict.
    public List<DayEvent> events() {
        if (length.isPresent() && !events.isEmpty())
            throw new IllegalArgumentException("specify --length or --events, not both");
        if (upgradeFrom.isPresent())
            return Stream.concat(Stream.of(DayEvent.UPGRADE), selected().stream())
                    .toList();
        if (events.stream().anyMatch(DayEvent::isUpgradeStep))
            throw new IllegalArgumentException("the events upgrade and finish-upgrade need " + UPGRADE_FROM);
        return selected();
    }

    private List<DayEvent> selected() {
        if (!events.isEmpty()) return events;
        return length.orElse(Length.WHOLE) == Length.SHORT ? SHORT : WHOLE;
    }
}
