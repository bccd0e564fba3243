// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Command;
import io.trijet.protocol.EditRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.InvalidRequestException;
import io.trijet.protocol.ReplyFormat;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.BatchAck;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RequestMemoryTest {
    private static ArrivedRequest decoded(int code, MemorySegment body) throws InvalidRequestException {
        var command = Command.of(code).orElseThrow();
        var format = new ReplyFormat(HeaderEncoding.ROCKETMQ, Language.JAVA, 0, 0, false);
        var connection = new PendingResult(new Address("127.0.0.1", 1), _ -> {});
        var frame = new Frame(HeaderEncoding.ROCKETMQ, code, Language.JAVA, 0, 0, 0, null, Fields.NONE, body);
        return new ArrivedRequest(command, command.read(frame), Fields.NONE, body, format, connection, 0, null);
    }

    private static ArrivedRequest heartbeat(int tagCount) throws InvalidRequestException {
        var tags = IntStream.range(0, tagCount).mapToObj(Integer::toString).toList();
        var subscription = new Subscription("T", "", tags, Set.of(), 0, Subscription.TAG, false);
        var consumer = new ConsumerRegistration(
                "g",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                List.of(subscription));
        return decoded(RequestCode.HEART_BEAT, new Heartbeat("c", List.of(), List.of(consumer), 0, false).encode());
    }

    /// Holds up to 1,000 copies beyond a tiny budget, and returns how many were admitted.
    private static int admittedCount(ArrivedRequest request) throws InvalidRequestException {
        var budget = new MemoryBudget(1 << 20);
        var memory = new RequestMemory(budget.open(MemoryHolder.PARKED_REQUESTS));
        int count = 0;
        for (; count < 1_000 && memory.admits(request); count++) memory.hold(request);
        assertThat(memory.admits(heartbeat(1))).isTrue();
        for (int i = 0; i < count; i++) {
            memory.release(request);
            assertThat(memory.admits(request)).isTrue();
        }
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
        return count;
    }

    @Test
    void heartbeats_beyond_the_budget_are_limited_by_their_decoded_size() throws InvalidRequestException {
        assertThat(admittedCount(heartbeat(1))).isEqualTo(1_000);
        assertThat(admittedCount(heartbeat(10_000))).isBetween(20, 40);
    }

    @Test
    void small_edits_beyond_the_budget_are_limited_by_their_decoded_size() throws InvalidRequestException {
        var values = JsonValue.Array.of(Collections.nCopies(1_200, JsonValue.Numeric.of(0)));
        var patch = ConfigPatch.NONE.with("retryMaxTimes", values);
        var edit = new Edit.PutGroup(GroupConfig.named("g"), patch, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.ALL);
        var body = new EditRequest.PreviewEdits(List.of(edit)).encode();

        assertThat(admittedCount(decoded(RequestCode.PREVIEW_EDITS, body))).isBetween(100, 200);
    }

    @Test
    void a_submitted_batch_of_acknowledgements_counts_its_entries_and_is_admitted_at_the_budget() {
        var entry = new BatchAck.Entry("g", "T", 0, 0, 0, BitSet.valueOf(new long[] {1}));
        var batch = new Request.AcknowledgeBatch(new BatchAck("broker-a", Collections.nCopies(1024, entry)));
        var result = new PendingResult(new Address("127.0.0.1", 1), _ -> {});
        var request =
                ArrivedRequest.submitted(batch, new Submission(Optional.empty(), Optional.empty(), result), result, 0);
        var budget = new MemoryBudget(1 << 20);
        var memory = new RequestMemory(budget.open(MemoryHolder.PARKED_REQUESTS));

        memory.hold(request);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isGreaterThan(400L << 10);
        assertThat(memory.admits(request)).isTrue();

        memory.release(request);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }
}
