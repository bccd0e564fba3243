// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.dispatch.quota.QuotaViolations;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.Leadership;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Names that users choose, in the labels of metrics, as Prometheus's own parser reads them.
@Tag("needs:promtool")
final class EscapingTest {
    private static final Path PROMTOOL = Path.of("/usr/bin/promtool");
    private static final String NAME = "a\"} 1\n# b\r\t,=%|é漢\\";
    private static final int PARSE_ERROR = 1;

    @Test
    void any_text_in_a_label_is_parsed() throws Exception {
        assumeTrue(Files.isExecutable(PROMTOOL), "needs Prometheus (apt-get install prometheus)");
        var reset = new StateChange.OffsetsReset(List.of(new StateChange.GroupOffset(NAME, new QueueKey(NAME, 0), 1)));
        var state = new BrokerState()
                .after(new StateChange.Dropped(
                        Optional.of(reset), List.of(Drop.of(NAME, NAME, DropReason.RESET, 1)), List.of()));
        var registry = new PrometheusRegistry();
        var user = new SettingScope(SettingScope.Kind.USER, NAME);
        QuotaMetrics.register(registry, () -> List.of(new QuotaViolations.Total(user, QuotaKind.MESSAGES_IN, 2, 1)));

        var text = ScrapedText.of(registry, Optional.of(ViewMetricsTest.view(new Leadership.Leading(1), state)));

        assertThat(text).contains("trijet_quota_slowed_total{", "lag_messages{", "dropped_messages_total{");
        assertThat(check(text)).isZero();
        assertThat(check(text.replace("\\\"", "\""))).isEqualTo(PARSE_ERROR);
    }

    private static int check(String text) throws IOException, InterruptedException {
        var process = new ProcessBuilder(PROMTOOL.toString(), "check", "metrics")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var in = process.getOutputStream()) {
            in.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return process.waitFor();
    }
}
