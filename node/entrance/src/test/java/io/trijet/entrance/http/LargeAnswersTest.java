// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LargeAnswersTest {
    private static final String MESSAGES = "/v1/console/messages";

    private final LargeAnswers answers = new LargeAnswers(Duration.ZERO);
    private final AtomicInteger served = new AtomicInteger();

    /// Runs `last` while so many requests for the path are being served.
    private void during(int count, String path, Runnable last) {
        if (count == 0) last.run();
        else answers.serve(path, () -> during(count - 1, path, last));
    }

    @Test
    void a_request_above_the_limit_is_rejected_and_a_failed_one_releases_its_permit() {
        assertThatThrownBy(() -> during(3, MESSAGES, served::incrementAndGet))
                .isInstanceOfSatisfying(
                        Problem.class, problem -> assertThat(problem.status()).isEqualTo(429));
        during(2, MESSAGES, served::incrementAndGet);
        assertThat(served).hasValue(1);
    }

    @Test
    void a_route_kind_at_its_limit_does_not_block_other_kinds() {
        during(
                4,
                "/v1/backup/records",
                () -> during(4, "/metrics", () -> during(9, "/health/live", served::incrementAndGet)));
        assertThat(served).hasValue(1);
    }

    @Test
    void readers_beyond_a_short_queue_are_rejected_without_holding_their_connections() {
        var patient = new LargeAnswers(Duration.ofHours(1));
        var finish = new Semaphore(0);
        var rejected = new AtomicInteger();
        int admitted = 4 + LargeAnswers.MAX_WAITING;
        Runnable read = () -> {
            try {
                patient.serve("/metrics", finish::acquireUninterruptibly);
                served.incrementAndGet();
            } catch (Problem _) {
                rejected.incrementAndGet();
            }
        };

        for (int i = 0; i < ControlApi.MAX_CONNECTIONS; i++) Thread.startVirtualThread(read);
        Awaitility.await().until(() -> rejected.get() == ControlApi.MAX_CONNECTIONS - admitted);

        finish.release(admitted + 1);
        Awaitility.await().until(() -> served.get() == admitted);
        read.run();
        assertThat(served).hasValue(admitted + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/console/body,2",
        "/v1/backup/records,4",
        "/v1/queues,2",
        "/v1/console/topic,4",
        "/v1/console/history,4",
        "/metrics,4"
    })
    void each_kind_has_its_documented_limit(String path, int limit) {
        during(limit, path, served::incrementAndGet);
        assertThatThrownBy(() -> during(limit + 1, path, served::incrementAndGet))
                .isInstanceOf(Problem.class);
        assertThat(served).hasValue(1);
    }
}
