// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An event loop in which only the handling of requests takes time: 0.1 ms each.
class FairSchedulerTest {
    private static final long REQUEST_NANOS = 100_000;
    private static final int PER_PASS = (int) (FairScheduler.PASS_NANOS / REQUEST_NANOS);
    private static final int PER_TURN = (int) (FairScheduler.TURN_NANOS / REQUEST_NANOS);

    private long now;
    private final List<Runnable> atEnd = new ArrayList<>();
    private final List<Runnable> inNext = new ArrayList<>();
    private final List<String> handled = new ArrayList<>();
    private final FairScheduler turns = new FairScheduler(
            new Clock() {
                @Override
                public long nanos() {
                    return now;
                }

                @Override
                public long wallMillis() {
                    return 0;
                }
            },
            new FairScheduler.Passes(atEnd::add, inNext::add));

    private final class Asker implements FairScheduler.Client {
        private final String name;
        private int requests;

        Asker(String name, int requests) {
            this.name = name;
            this.requests = requests;
        }

        @Override
        public void resume() {
            while (requests > 0 && turns.mayContinue(this)) {
                requests--;
                handled.add(name);
                now += REQUEST_NANOS;
            }
        }
    }

    /// What was handled in one pass, in which the sockets of `ready` have something.
    private List<String> pass(Asker... ready) {
        handled.clear();
        var queued = List.copyOf(inNext);
        inNext.clear();
        for (var client : ready) client.resume();
        queued.forEach(Runnable::run);
        var ending = List.copyOf(atEnd);
        atEnd.clear();
        ending.forEach(Runnable::run);
        return List.copyOf(handled);
    }

    @Test
    void a_pass_handles_a_bounded_number_of_requests_however_many_clients_wait() {
        var flood = new Asker[100];
        for (int i = 0; i < flood.length; i++) flood[i] = new Asker("c" + i, 1000);
        assertThat(pass(flood)).hasSizeBetween(PER_PASS, PER_PASS + 1);
        for (int i = 0; i < 10; i++) assertThat(pass()).hasSizeBetween(PER_PASS, PER_PASS + 1);
    }

    @Test
    void a_lone_client_gets_the_whole_pass_and_continues_in_the_next() {
        var alone = new Asker("alone", PER_PASS + 10);
        assertThat(pass(alone)).hasSize(PER_PASS + 1);
        assertThat(pass()).hasSize(9);
        assertThat(pass()).isEmpty();
        assertThat(inNext).isEmpty();
    }

    @Test
    void busy_clients_take_turns_and_a_light_client_is_served_first() {
        var first = new Asker("first", 1000);
        var second = new Asker("second", 1000);
        pass(first, second);
        var seen = pass(new Asker("little", 1));
        assertThat(seen.getFirst()).isEqualTo("little");
        assertThat(seen).contains("first", "second");
        assertThat(seen.stream().filter("first"::equals).count()).isLessThanOrEqualTo(PER_TURN + 1);
    }

    @Test
    void a_client_without_pending_requests_does_not_delay_the_others() {
        var gone = new Asker("gone", PER_PASS + 10);
        var other = new Asker("other", 3);
        pass(gone, other);
        gone.requests = 0;
        assertThat(pass()).containsExactly("other", "other", "other");
    }
}
