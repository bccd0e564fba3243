// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.race;

import static io.trijet.dispatch.race.Interleavings.check;
import static io.trijet.dispatch.race.Interleavings.concurrently;
import static io.trijet.dispatch.race.Interleavings.explore;
import static io.trijet.dispatch.race.Interleavings.shared;

import io.trijet.dispatch.overload.InFlightLimit;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Result;
import io.trijet.shard.request.PendingRequestLimit;
import io.trijet.shard.request.PendingResult;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the lanes that receive a request share with those that respond to it.
@Tag("long")
final class RequestRaceTest {
    @Test
    void exactly_one_of_two_concurrent_requests_is_admitted_if_both_do_not_fit() {
        explore(() -> {
            var limit = shared(new PendingRequestLimit("parked", 10, 100));
            var admitted = new AtomicInteger();
            Runnable request = () -> admitted.addAndGet(limit.tryAcquire(60) ? 1 : 0);
            concurrently(request, request);
            check("admitted requests", admitted.get(), 1);
            check("waiting requests", limit.count(), 1);
        });
    }

    @Test
    void a_rejected_request_takes_no_room_from_one_that_fits() {
        explore(() -> {
            var limit = shared(new PendingRequestLimit("parked", 10, 100));
            check("the first is admitted", limit.tryAcquire(10), true);
            concurrently(
                    () -> check("the large one is admitted", limit.tryAcquire(1000), false),
                    () -> check("the small one is admitted", limit.tryAcquire(10), true));
        });
    }

    @Test
    void a_response_and_a_close_yield_one_result_and_one_notification() {
        explore(() -> {
            var results = new AtomicInteger();
            var notifications = new AtomicInteger();
            var pending = shared(new PendingResult(new Address("client", 1), _ -> results.incrementAndGet()));
            concurrently(
                    () -> pending.accept(new Result.Unknown("the leader is gone")),
                    () -> pending.close("the node stops"),
                    () -> pending.onClosed(new ImmediateLane(), notifications::incrementAndGet));
            check("results", results.get(), 1);
            check("notifications", notifications.get(), 1);
        });
    }

    @Test
    void a_closed_window_resumes_its_connection_once_when_its_requests_end() {
        explore(() -> {
            int size = 64 << 20;
            var window =
                    shared(new InFlightLimit(new StoppedClock(), MemoryBudget.standard(), Tuning.STANDARD).newWindow());
            window.began(size);
            window.began(size);
            check("the window is open", window.isOpen(), false);
            var resumptions = new AtomicInteger();
            concurrently(
                    () -> window.ended(size),
                    () -> window.ended(size),
                    () -> window.whenOpen(resumptions::incrementAndGet));
            check("resumptions", resumptions.get(), 1);
        });
    }
}
