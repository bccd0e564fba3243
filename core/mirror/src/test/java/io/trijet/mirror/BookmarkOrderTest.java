// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A mirror stores a bookmark only after it has committed the bookmark's offset.
final class BookmarkOrderTest {
    @Test
    void no_bookmark_is_stored_while_commits_fail() {
        var source = new OneQueueSite("orders");
        var destination = new OneQueueSite("orders");
        destination.storeCopy(source.store());
        source.rejectsCommits = true;
        var timer = new ManualTimer();
        var options = new Mirror.Options("mirror", "orders", "", 0, Duration.ofSeconds(1));
        var end = new Mirror(options, source.connect(), destination.connect(), timer, new Silent(), Tuning.STANDARD)
                .run();

        timer.runFor(Duration.ofSeconds(10));
        assertThat(end).isNotDone();
        assertThat(source.writtenNamespaces).isEmpty();

        source.rejectsCommits = false;
        timer.runFor(Duration.ofSeconds(10));
        assertThat(source.committed).isOne();
        assertThat(source.writtenNamespaces).containsExactly("TRIJET_MIRROR_BOOKMARKS_mirror");
    }

    private static final class Silent implements Mirror.Listener {
        @Override
        public void note(String text) {}

        @Override
        public void report(long askedNanos, List<QueueStatus> queues) {}
    }

    private static final class ManualTimer implements MirrorTimer {
        private final TreeMap<Long, CompletableFuture<Void>> due = new TreeMap<>();
        private long nowNanos;

        void runFor(Duration duration) {
            long endNanos = nowNanos + duration.toNanos();
            while (!due.isEmpty() && due.firstKey() <= endNanos) {
                var next = due.pollFirstEntry();
                nowNanos = next.getKey();
                next.getValue().complete(null);
            }
        }

        @Override
        public CompletableFuture<Void> after(long nanos) {
            return due.computeIfAbsent(nowNanos + nanos, _ -> new CompletableFuture<>());
        }

        @Override
        public long nanos() {
            return nowNanos;
        }

        @Override
        public long wallMillis() {
            return nowNanos / 1_000_000;
        }
    }
}
