// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.mirror.QueueStatus;
import io.trijet.protocol.text.PlainLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A mirror's Prometheus metrics, written to a file for the textfile collector of `node_exporter`.
public record MirrorMetrics(Path file, String mirror) {
    /// The totals over a topic's queues; the times come from the slowest queue. `waiting` is -1 if any queue's
    /// backlog is unknown.
    private record Sums(long copied, long bytes, long waiting, long behindMillis, long succeededMillis, long gone) {
        private static final Sums NONE = new Sums(0, 0, 0, 0, Long.MAX_VALUE, 0);

        private Sums plus(QueueStatus queue) {
            return new Sums(
                    copied + queue.copied(),
                    bytes + queue.bytes(),
                    waiting < 0 || queue.waiting() < 0 ? -1 : waiting + queue.waiting(),
                    Math.max(behindMillis, queue.behindMillis()),
                    Math.min(succeededMillis, queue.succeededMillis()),
                    gone + queue.gone());
        }
    }

    private interface Figure {
        Object of(Sums sums);
    }

    /// Replaces the metrics file atomically, so that no reader sees a partial file.
    public void write(List<QueueStatus> queues) throws IOException {
        var unfinished = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(unfinished, text(queues));
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    String text(List<QueueStatus> queues) {
        var topics = new TreeMap<String, Sums>();
        for (var queue : queues)
            topics.put(
                    queue.topic(), topics.getOrDefault(queue.topic(), Sums.NONE).plus(queue));
        var text = new StringBuilder();
        add(
                text,
                topics,
                "copied_messages_total",
                "counter",
                "Messages copied since the mirror started.",
                Sums::copied);
        add(text, topics, "copied_bytes_total", "counter", "Bytes copied since the mirror started.", Sums::bytes);
        add(
                text,
                topics,
                "waiting_messages",
                "gauge",
                "Messages not yet copied; NaN while the source is unreadable.",
                sums -> sums.waiting() < 0 ? "NaN" : sums.waiting());
        add(
                text,
                topics,
                "behind_seconds",
                "gauge",
                "Age of the oldest message not yet copied; keeps growing while the source is unreadable.",
                sums -> sums.behindMillis() / 1e3);
        add(
                text,
                topics,
                "last_success_timestamp_seconds",
                "gauge",
                "Unix time when every queue was last read and copied; 0 before the first time.",
                sums -> sums.succeededMillis() / 1_000);
        add(
                text,
                topics,
                "gone_messages_total",
                "counter",
                "Messages that the source deleted before they were copied.",
                Sums::gone);
        return text.toString();
    }

    private void add(
            StringBuilder text, SortedMap<String, Sums> topics, String name, String type, String help, Figure figure) {
        var full = "trijet_mirror_" + name;
        text.append("# HELP ").append(full).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(full).append(' ').append(type).append('\n');
        topics.forEach((topic, sums) -> text.append(full)
                .append("{mirror=\"")
                .append(mirror)
                .append("\",topic=\"")
                .append(PlainLine.of(topic).replace("\\", "\\\\").replace("\"", "\\\""))
                .append("\"} ")
                .append(figure.of(sums))
                .append('\n'));
    }
}
