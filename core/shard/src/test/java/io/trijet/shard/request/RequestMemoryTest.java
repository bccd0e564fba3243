// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.BatchAck;
import java.util.BitSet;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RequestMemoryTest {
    @Test
    void a_submitted_batch_of_acknowledgements_counts_its_entries_and_is_admitted_at_the_budget() {
        var entry = new BatchAck.Entry("g", "T", 0, 0, 0, BitSet.valueOf(new long[] {1}));
        var batch = new Request.AcknowledgeBatch(new BatchAck("broker-a", Collections.nCopies(1024, entry)));
        var result = new PendingResult(new Address("127.0.0.1", 1), _ -> {});
        var request =
                ArrivedRequest.submitted(batch, new Submission(Optional.empty(), Optional.empty(), result), result, 0);
        var budget = new MemoryBudget(1 << 20);
        var memory = new RequestMemory(budget);

        memory.hold(request);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isGreaterThan(400L << 10);
        assertThat(memory.admits(request)).isTrue();

        memory.release(request);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }
}
