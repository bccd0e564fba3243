// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.broker.log.QueuePlace;
import io.trijet.environment.MemoryBudget;
import io.trijet.shard.view.NodeView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// The first scrape of a node whose unconsumed messages are all at the start of its log.
final class ScrapedText implements MessageLocator {
    static String of(PrometheusRegistry registry, Optional<NodeView> view) {
        var text = new ByteArrayOutputStream();
        try {
            new PrometheusText(registry, MemoryBudget.standard())
                    .write(view, true, List.of("failing"), new ScrapedText(), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    @Override
    public List<Long> positions(String shard, List<QueuePlace> places) {
        return List.of(0L);
    }

    @Override
    public Optional<Long> storedMillis(String shard, QueuePlace place) {
        return Optional.empty();
    }
}
