// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.mirror.QueueStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MirrorMetricsTest {
    @TempDir
    private Path directory;

    @Test
    void a_topic_has_the_sum_of_its_queues_and_the_age_of_the_slowest() throws Exception {
        var file = directory.resolve("mirror.prom");
        new MirrorMetrics(file, "site")
                .write(List.of(
                        new QueueStatus("orders", "a", 0, 10, 1_000, 5, 1_500, 7_000, 0, ""),
                        new QueueStatus("orders", "a", 1, 20, 2_000, 0, 0, 9_000, 3, ""),
                        new QueueStatus("audit", "a", 0, 0, 0, -1, 0, 0, 0, "away"),
                        new QueueStatus("audit", "a", 1, 0, 0, 4, 0, 0, 0, "")));
        assertThat(Files.readString(file))
                .contains("# TYPE trijet_mirror_waiting_messages gauge\n")
                .contains("trijet_mirror_copied_messages_total{mirror=\"site\",topic=\"orders\"} 30\n")
                .contains("trijet_mirror_waiting_messages{mirror=\"site\",topic=\"orders\"} 5\n")
                .contains("trijet_mirror_waiting_messages{mirror=\"site\",topic=\"audit\"} NaN\n")
                .contains("trijet_mirror_last_success_timestamp_seconds{mirror=\"site\",topic=\"orders\"} 7\n")
                .contains("trijet_mirror_behind_seconds{mirror=\"site\",topic=\"orders\"} 1.5\n")
                .contains("trijet_mirror_gone_messages_total{mirror=\"site\",topic=\"orders\"} 3\n");
        assertThat(directory.toFile().list()).containsExactly("mirror.prom");
    }

    @ParameterizedTest
    @ValueSource(strings = {"package/monitoring/alerts.yml", "docs/mirror.md"})
    void every_mirror_metric_in_the_docs_and_alerts_exists(String page) throws Exception {
        var file = directory.resolve("mirror.prom");
        new MirrorMetrics(file, "site").write(List.of(new QueueStatus("orders", "a", 0, 1, 1, 0, 0, 1, 0, "")));
        var written = Files.readString(file);

        assertThat(Pattern.compile("trijet_mirror_[a-z_]+")
                        .matcher(Files.readString(Path.of("..", "..", page)))
                        .results())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(written).contains("\n" + name.group() + "{"));
    }
}
