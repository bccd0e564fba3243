// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class ClientPortMemoryTest {
    private static final int LIMIT_BYTES = 600_000;

    private final MemoryBudget budget = new MemoryBudget(1_000_000);
    private final CountingMeter meter = new CountingMeter();
    private final ClientPortMemory memory = new ClientPortMemory(
            budget, meter, new RejectionLog(LoggerFactory.getLogger(ClientPortMemoryTest.class), new SystemClock()));

    private ConnectionMemory holding(long bytes) {
        var connection = memory.open(new EmbeddedChannel());
        connection.addBuffers(bytes);
        return connection;
    }

    private static boolean staysOpen(ConnectionMemory connection) {
        ((EmbeddedChannel) connection.channel()).runPendingTasks();
        return connection.channel().isOpen();
    }

    @Test
    void above_the_share_only_the_largest_connection_is_closed_although_its_memory_is_freed_later() {
        var other = holding(200_000);
        var heaviest = holding(250_000);
        assertThat(other.isShort()).isFalse();
        var newest = holding(150_000);
        assertThat(other.isShort()).isTrue();
        assertThat(staysOpen(heaviest)).isTrue();

        newest.addBuffers(1);
        newest.addBuffers(50_000);

        assertThat(List.of(other, heaviest, newest))
                .filteredOn(ClientPortMemoryTest::staysOpen)
                .containsExactly(other, newest);
        assertThat(budget.rejectionCount(MemoryShare.NETWORK)).isOne();
        assertThat(heaviest.addBuffers(-250_000)).isFalse();
        assertThat(budget.usedBytes(MemoryShare.NETWORK)).isEqualTo(400_001);
    }

    @Test
    void far_above_the_share_no_connection_may_grow_beyond_a_few_kibibytes() {
        holding(LIMIT_BYTES / 4 * 5);
        var connection = holding(8 << 10);
        assertThat(staysOpen(connection)).isTrue();
        assertThat(connection.addBuffers(1)).isFalse();
    }

    @Test
    void reads_are_tiny_until_the_closed_connections_have_freed_their_buffers() {
        var reader = holding(0);
        var closing = holding(LIMIT_BYTES + 1);
        assertThat(nextReadBytes(reader)).isEqualTo(256);
        closing.addBuffers(-1);
        assertThat(nextReadBytes(reader)).isEqualTo(2048);
    }

    @SuppressWarnings("deprecation")
    private static int nextReadBytes(ConnectionMemory connection) {
        var buffer = connection
                .channel()
                .config()
                .getRecvByteBufAllocator()
                .newHandle()
                .allocate(BufferPool.ALLOCATOR);
        int bytes = buffer.capacity();
        buffer.release();
        return bytes;
    }

    @Test
    void connections_keep_their_part_of_a_share_that_registrations_have_filled() {
        budget.open(MemoryHolder.SESSIONS).set(budget.limitBytes(MemoryShare.CLIENTS));
        var first = holding(0);
        var second = holding(0);

        assertThat(first.admitObjects(MemoryShare.CLIENTS.reservedBytes(budget.heapBytes())))
                .isTrue();
        assertThat(second.admitObjects(1)).isFalse();

        assertThat(staysOpen(second)).isFalse();
        assertThat(meter.count(ServerMetric.CLIENT_CONNECTIONS_REFUSED)).isOne();
        first.channel().close().syncUninterruptibly();
        assertThat(holding(0).admitObjects(1)).isTrue();
    }

    @Test
    void connections_borrow_from_the_state_and_are_closed_only_when_the_heap_has_no_room() {
        var all = Stream.generate(() -> holding(0))
                .takeWhile(each -> each.admitObjects(10_000))
                .toList();
        assertThat(all).hasSize(34);
        budget.open(MemoryHolder.REPLICATED_STATE).set(budget.limitBytes(MemoryShare.STATE));
        assertThat(openAfterOneSecond(all)).isEqualTo(34);

        budget.open(MemoryHolder.INDEXES).set(budget.limitBytes(MemoryShare.INDEXES));

        assertThat(openAfterOneSecond(all)).isEqualTo(29);
        assertThat(openAfterOneSecond(all)).isEqualTo(29);
    }

    private static long openAfterOneSecond(List<ConnectionMemory> all) {
        for (var each : all) {
            var channel = (EmbeddedChannel) each.channel();
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        return all.stream().filter(ClientPortMemoryTest::staysOpen).count();
    }
}
