// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.chaos.ChaosResult.FaultSpan;
import io.trijet.harness.chaos.ChaosResult.Sends;
import io.trijet.harness.chaos.ChaosResult.Verdict;
import io.trijet.harness.chaos.judge.HistoryChecker.History;
import io.trijet.harness.chaos.judge.OrderHistory;
import io.trijet.harness.chaos.judge.PopHistory;
import io.trijet.harness.evidence.DeliveredMessage;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.trial.RunLog;
import io.trijet.tools.wire.AckStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Results of a run as people and programs read them.
final class ResultsTest {
    private static final ChaosResult RUN = new ChaosResult(
            "kill-leader",
            "raft",
            Verdict.BROKEN,
            "3 lost & gone",
            "nothing",
            20,
            new Sends(100, 2, 1),
            new ChaosResult.Deferred(4, 2, 7),
            List.of(new ChaosResult.Rejection("failed: CODE: # DESC: <busy>", 2)),
            Map.of("lost", 3L, "gaps", 1L),
            Map.of("lost", List.of("n0 <id>")),
            4,
            200,
            5,
            true,
            1_234,
            5_678,
            910,
            List.of(new FaultSpan("kill leader (n0)", 3, 9, true, 1_200)),
            List.of(new RunLog.Event(3, "kill leader (n0)")),
            List.of(new ChaosResult.Course(0, 50), new ChaosResult.Course(1, 50)));

    private static SentMessage ok(String broker, long atMillis) {
        var place = new MessagePlace(new QueueName("chaos", broker, 0), atMillis);
        long at = TimeUnit.MILLISECONDS.toNanos(atMillis);
        return new SentMessage(
                new SentMessageId("00112233aabb", 0, 0), AckStatus.ACKNOWLEDGED, Optional.of(place), "", 1, at, at, "");
    }

    @Test
    void a_result_row_shows_the_verdict_the_counts_and_the_outage_times() {
        var line = ResultTable.text(List.of(RUN)).lines().toList().get(1);

        assertThat(line.split(" +"))
                .containsExactly(
                        "kill-leader",
                        "raft",
                        "broken",
                        "100",
                        "2",
                        "1",
                        "6",
                        "7",
                        "3",
                        "4",
                        "0",
                        "1",
                        "0",
                        "yes",
                        "1",
                        "1.2",
                        "5.7",
                        "0.9");
    }

    @Test
    void violations_are_listed_below_the_table() {
        assertThat(ResultTable.text(List.of(RUN)))
                .contains("kill-leader (raft): 3 lost & gone")
                .contains("n0 <id>");
    }

    @Test
    void a_scenario_that_was_not_run_is_shown_with_the_reason() {
        var result = ChaosResult.without("full-disk", "sync", Verdict.NOT_RUN, "needs root");

        assertThat(ResultTable.text(List.of(result))).contains("not run").contains("needs root");
    }

    @Test
    void the_timeline_page_shows_faults_and_rate_and_loads_no_external_resources() {
        var page = TimelinePage.html(List.of(RUN));

        assertThat(page)
                .contains("class=\"fault\"")
                .contains("class=\"rate\"")
                .contains("3 lost &amp; gone")
                .contains("n0 &lt;id&gt;")
                .contains("2  failed: CODE: # DESC: &lt;busy&gt;")
                .doesNotContain("<script")
                .doesNotContain("http");
    }

    @Test
    void client_errors_are_grouped_with_their_numbers_masked() {
        var sent = List.of(ok("a", 0), rejected("busy for 30 ms"), rejected("not here"), rejected("busy for 7 ms"));

        assertThat(RunJudgement.rejections(sent))
                .containsExactly(
                        new ChaosResult.Rejection("failed: busy for # ms", 2),
                        new ChaosResult.Rejection("failed: not here", 1));
    }

    private static SentMessage rejected(String why) {
        return new SentMessage(
                new SentMessageId("00112233aabb", 0, 0), AckStatus.FAILED, Optional.empty(), "", 3, 0, 1, why);
    }

    @Test
    void a_consumer_outage_is_the_longest_wait_of_an_acknowledged_message_for_a_group() {
        var sent = List.of(ok("a", 0), ok("a", 400), ok("b", 500), rejected("busy"));
        var given = List.of(
                given("one", sent.get(0), 10),
                given("two", sent.get(0), 20),
                given("one", sent.get(1), 1_700),
                given("one", sent.get(1), 9_000),
                given("two", sent.get(2), 510));
        var history = new History(
                sent,
                List.of(),
                given,
                List.of(),
                List.of(),
                List.of(),
                false,
                true,
                List.of("one", "two"),
                "two",
                OrderHistory.NONE,
                PopHistory.NONE);

        assertThat(OutageTimes.longestOfConsumers(history)).isEqualTo(1_300);
    }

    private static DeliveredMessage given(String group, SentMessage sent, long atMillis) {
        return new DeliveredMessage(
                group, sent.place().orElseThrow(), Optional.of(sent.id()), 0, TimeUnit.MILLISECONDS.toNanos(atMillis));
    }

    @Test
    void the_longest_silence_is_between_two_acknowledgements_whichever_shard_gave_them() {
        var sent = List.of(ok("a", 0), ok("b", 400), ok("a", 1_000));

        assertThat(OutageTimes.longestMillis(sent)).isEqualTo(600);
        assertThat(OutageTimes.longestOfAnyShard(sent)).isEqualTo(1_000);
    }

    @Test
    void an_outage_is_clipped_to_the_requested_time_range() {
        var sent = List.of(ok("a", 0), ok("a", 900), ok("a", 1_000));

        assertThat(OutageTimes.longestMillis(sent, TimeUnit.MILLISECONDS.toNanos(500), Long.MAX_VALUE))
                .isEqualTo(400);
    }
}
