// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static io.trijet.dispatch.race.Interleavings.check;
import static io.trijet.dispatch.race.Interleavings.concurrently;
import static io.trijet.dispatch.race.Interleavings.explore;
import static io.trijet.dispatch.race.Interleavings.shared;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tuning;
import io.trijet.protocol.name.SettingScope;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One quota entity whose requests arrive on several event loops.
@Tag("long")
final class QuotaRaceTest {
    @Test
    void every_charge_counts_once_whichever_thread_read_the_clock_first() {
        explore(() -> {
            var rate = shared(new RateLimit(0));
            rate.take(10, 10, 0);
            concurrently(() -> rate.take(10, 10, 1), () -> rate.take(10, 10, 2));
            check("the wait", rate.waitNanos(10, 2), 2 * RateLimit.SECOND - 2);
        });
    }

    @Test
    void two_connections_never_both_take_the_last_place() {
        explore(() -> {
            var open = shared(new OpenConnections(0));
            var admitted = new AtomicInteger();
            Consumer<Address> connect =
                    client -> admitted.addAndGet(open.touch(client, 1, 0) == OpenConnections.Received.NEW ? 1 : 0);
            concurrently(() -> connect.accept(new Address("a", 1)), () -> connect.accept(new Address("b", 1)));
            check("both are admitted", admitted.get() == 2, false);
        });
    }

    @Test
    void an_entity_that_arrives_on_two_loops_gets_one_entry_and_is_charged_once() {
        explore(() -> {
            var budget = shared(MemoryBudget.standard());
            var usages = shared(new Usages(10, budget, 0, Tuning.STANDARD));
            usages.of(new SettingScope(SettingScope.Kind.CLIENT, "a"), 0, 0);
            long entryBytes = budget.usedBytes(MemoryShare.STATISTICS);
            var who = new SettingScope(SettingScope.Kind.CLIENT, "b");
            var found = new Usage[2];
            concurrently(() -> found[0] = usages.of(who, 0, 0), () -> found[1] = usages.of(who, 0, 0));
            check("the second loop's entry", found[1], found[0]);
            check("charged bytes", budget.usedBytes(MemoryShare.STATISTICS), 2 * entryBytes);
        });
    }
}
