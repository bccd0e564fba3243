// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.runtime.buffer.BufferPool;
import java.util.function.ToLongFunction;

/// The metrics of the memory budget, labelled by share.
public final class MemoryMetrics {
    private MemoryMetrics() {}

    public static void register(PrometheusRegistry registry, MemoryBudget memory) {
        gauge(registry, "trijet_memory_used_bytes", "Memory in use, by share of the budget.", memory::usedBytes);
        gauge(
                registry,
                "trijet_memory_limit_bytes",
                "Memory that each share of the budget may use now.",
                memory::limitBytes);
        GaugeWithCallback.builder()
                .name("trijet_memory_buffer_pool_bytes")
                .help("Off-heap memory of all network buffers, used or free.")
                .callback(gauge ->
                        gauge.call((double) BufferPool.ALLOCATOR.metric().usedDirectMemory()))
                .register(registry);
        CounterWithCallback.builder()
                .name("trijet_memory_rejections")
                .help("Requests rejected because a share of the memory budget was full.")
                .labelNames("share")
                .callback(counter -> {
                    for (var share : MemoryShare.values())
                        counter.call((double) memory.rejectionCount(share), share.label());
                })
                .register(registry);
    }

    private static void gauge(
            PrometheusRegistry registry, String name, String help, ToLongFunction<MemoryShare> bytes) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("share")
                .callback(gauge -> {
                    for (var share : MemoryShare.values()) gauge.call((double) bytes.applyAsLong(share), share.label());
                })
                .register(registry);
    }
}
