// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.CachedReads;
import io.trijet.environment.NodeId;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.MessageKeeper.Indexed;
import io.trijet.storage.record.RecordKind;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class TailStartsTest {
    private static final int STEP_BYTES = 16 << 10;
    private static final Indexed NO_TOPICS = new Indexed(0, 100, Map.of());

    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private long term = 1;

    private interface Scenario {
        void run(CommitLog log, TailStarts tail) throws IOException;
    }

    @Test
    void an_unread_tail_may_keep_any_topic_and_is_finished_while_the_log_grows() {
        withLog((log, tail) -> {
            fill(log, 2);
            assertThat(tail.mayKeepMore(200, NO_TOPICS)).isTrue();
            fill(log, 2);
            assertThat(tail.mayKeepMore(200, NO_TOPICS)).isFalse();
        });
    }

    @Test
    void a_topic_counts_only_if_the_log_start_passes_it_in_the_tail() {
        withLog((log, tail) -> {
            var recreated = new Indexed(0, 100, Map.of("audit", 150L));
            assertThat(tail.mayKeepMore(200, recreated)).isFalse();
            begin(log, 200, Map.of("new", 300L));
            assertThat(tail.mayKeepMore(200, recreated)).isTrue();
            assertThat(tail.mayKeepMore(201, recreated)).isFalse();
        });
    }

    @Test
    void the_tail_cannot_keep_more_if_its_topics_are_already_kept_or_not_kept_at_all() {
        withLog((log, tail) -> {
            begin(log, 200, Map.of("audit", 120L, "short", TopicStarts.OF_THE_LOG, "new", 200L));
            assertThat(tail.mayKeepMore(200, new Indexed(0, 100, Map.of("audit", 100L, "short", 150L))))
                    .isFalse();
        });
    }

    @Test
    void topic_starts_in_a_truncated_tail_no_longer_keep_messages() {
        withLog((log, tail) -> {
            begin(log, 200, Map.of("audit", 100L));
            assertThat(tail.mayKeepMore(200, NO_TOPICS)).isTrue();
            log.truncateTo(0);
            term++;
            fill(log, 1);
            assertThat(tail.mayKeepMore(200, NO_TOPICS)).isFalse();
        });
    }

    @Test
    void a_corrupt_record_may_keep_any_topic() {
        withLog((log, tail) -> {
            fill(log, 200);
            machine.disk().directory("log").rot("00000000000000000000", 100, 0);
            for (int i = 0; i < 300; i++)
                assertThat(tail.mayKeepMore(200, NO_TOPICS)).isTrue();
        });
    }

    @Test
    void a_corrupt_record_is_reported_for_repair() {
        var opened = open();
        onLane(opened, (log, _) -> {
            fill(log, 200);
            log.persist();
            log.startScrubbing();
        });
        world.runFor(Duration.ofSeconds(5).toNanos());
        machine.disk().directory("log").rot("00000000000000000000", 100, 0);

        onLane(opened, (_, tail) -> assertThat(tail.mayKeepMore(200, NO_TOPICS)).isTrue());
        // The scrubber's first full scan is not due yet.
        world.runFor(Duration.ofSeconds(5).toNanos());

        onLane(opened, (log, _) -> {
            assertThat(log.corruptRanges()).hasSize(1);
            log.close();
        });
    }

    private void begin(CommitLog log, long logStart, Map<String, Long> topicStarts) throws IOException {
        append(log, RecordKind.TOPIC_START, LoggedStarts.encode(new TreeMap<>(topicStarts)));
        append(
                log,
                RecordKind.LOG_START,
                ByteBuffer.allocate(Long.BYTES).putLong(logStart).array());
    }

    private void fill(CommitLog log, int steps) throws IOException {
        for (int i = 0; i < steps; i++) append(log, RecordKind.STATE, new byte[STEP_BYTES]);
    }

    private void append(CommitLog log, RecordKind kind, byte[] payload) throws IOException {
        log.append(kind, term, payload.length, (target, _) -> target.copyFrom(MemorySegment.ofArray(payload)));
        log.write();
    }

    private void withLog(Scenario test) {
        onLane(open(), (log, tail) -> {
            test.run(log, tail);
            log.close();
        });
    }

    private void onLane(CommitLog log, Scenario step) {
        machine.lane("group").run(() -> {
            try {
                CachedReads.blockingStep(() -> step.run(log, new TailStarts(log, _ -> STEP_BYTES)));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    private CommitLog open() {
        var opened = new ArrayList<CommitLog>();
        var environment = machine.start();
        var context =
                new StorageContext(environment.disk(), machine.lane("group"), environment.clock(), environment.meter());
        machine.lane("group").run(() -> {
            var identity = new LogIdentity("cluster", "group");
            var config = StorageConfig.withSegments(256 << 10);
            try {
                CommitLog.format(context, identity, config);
                opened.add(CommitLog.open(context, identity, config, DamagePolicy.REFUSE));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        return opened.getFirst();
    }
}
