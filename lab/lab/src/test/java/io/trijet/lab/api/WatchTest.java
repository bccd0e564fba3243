// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.trijet.lab.traffic.SendMeter;
import io.trijet.lab.watch.ClusterEvent.Draft;
import io.trijet.lab.watch.ClusterEvent.Kind;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class WatchTest {
    @Test
    void failed_sends_and_outages_are_reported_as_events() {
        var meter = new SendMeter.IntervalStats(
                3, 2, Optional.empty(), Optional.empty(), List.of(new SendMeter.Outage(5_700, 700)));
        assertThat(Watch.events(meter, 6_000))
                .extracting(Draft::kind, Draft::atMillis, Draft::durationMillis)
                .containsExactly(tuple(Kind.SEND_FAILED, 6_000L, 0L), tuple(Kind.OUTAGE, 5_700L, 700L));
    }
}
