// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.harness.promise.RunTimeline.Nature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;

/// The events of a day. The two steps of an upgrade come first, once, and together. Those from `MOVE_NODE` on change
/// the cluster for good, so they come last, once, and in this order.
public enum DayEvent {
    /// Its limit depends on the old feature level: see `DayUpgrade.nature`.
    UPGRADE(Nature.PLANNED),
    FINISH_UPGRADE(Nature.PLANNED),
    QUIET(Nature.PLANNED),
    KILL(Nature.CLUSTER_FAULT),
    HANG(Nature.CLUSTER_FAULT),
    CUT_LINK(Nature.CLUSTER_FAULT),
    REPLACE_DISK(Nature.CLUSTER_FAULT),
    DEPLOY(Nature.PLANNED),
    CRASH(Nature.CLIENT_FAULT),
    DRAIN(Nature.PLANNED),
    TRANSFER(Nature.PLANNED),
    CHECK_HEALTH(Nature.PLANNED),
    QUOTA(Nature.PLANNED),
    NEW_TOPIC(Nature.PLANNED),
    NEW_GROUP(Nature.PLANNED),
    ADD_TOPIC(Nature.PLANNED),
    CHANGE_QUEUES(Nature.PLANNED),
    DELETE_TOPIC(Nature.PLANNED),
    MOVE_NODE(Nature.PLANNED),
    ADD_NODE(Nature.PLANNED),
    CHANGE_REPLICAS(Nature.PLANNED),
    REPLACE_NODE(Nature.CLUSTER_FAULT),
    REMOVE_NODE(Nature.PLANNED),
    /// It comes late, because it excuses most remoting consumers until they have polled their routes.
    ADD_BROKER_NAME(Nature.PLANNED),
    CLOSE_BROKER_NAME(Nature.PLANNED);

    private final Nature nature;

    DayEvent(Nature nature) {
        this.nature = nature;
    }

    Nature nature() {
        return nature;
    }

    boolean isUpgradeStep() {
        return this == UPGRADE || this == FINISH_UPGRADE;
    }

    boolean isLasting() {
        return compareTo(MOVE_NODE) >= 0;
    }

    /// Returns the event that must have happened earlier in the day.
    Optional<DayEvent> prerequisite() {
        if (this == CHANGE_REPLICAS || this == REMOVE_NODE) return Optional.of(ADD_NODE);
        return this == CLOSE_BROKER_NAME ? Optional.of(ADD_BROKER_NAME) : Optional.empty();
    }

    /// Returns the events in the order in which a day plays them, with their prerequisites.
    static List<DayEvent> schedule(List<DayEvent> wanted, Random random) {
        var events = new ArrayList<DayEvent>();
        var lasting = EnumSet.noneOf(DayEvent.class);
        for (var event : wanted) {
            if (event.isUpgradeStep()) continue;
            (event.isLasting() ? lasting : events).add(event);
            event.prerequisite().ifPresent(lasting::add);
        }
        Collections.shuffle(events, random);
        if (wanted.stream().anyMatch(DayEvent::isUpgradeStep)) events.addAll(0, List.of(UPGRADE, FINISH_UPGRADE));
        events.addAll(lasting);
        return events;
    }

    /// Returns the name used on the command line.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
