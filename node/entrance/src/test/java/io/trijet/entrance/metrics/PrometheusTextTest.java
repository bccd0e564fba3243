// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class PrometheusTextTest {
    @Test
    void a_scrape_on_a_virtual_thread_leaves_little_garbage() throws Exception {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The count includes class loading and other threads, so the smallest is the most exact.
        long leastBytes = Long.MAX_VALUE;
        try (var virtual = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 20; i++) {
                long before = threads.getTotalThreadAllocatedBytes();
                var text = virtual.submit(() -> ScrapedText.of(new PrometheusRegistry(), Optional.empty()))
                        .get();
                leastBytes = Math.min(leastBytes, threads.getTotalThreadAllocatedBytes() - before);
                assertThat(text).contains("trijet_ready 1");
            }
        }

        assertThat(leastBytes).isLessThan(2 << 20);
    }
}
