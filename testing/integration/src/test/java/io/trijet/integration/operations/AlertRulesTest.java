// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The alerts of the package, for series as nodes write them: `package/monitoring/alerts-test.yml`.
@Tag("needs:promtool")
final class AlertRulesTest {
    private static final Path SERIES = SourceTree.root().resolve(Path.of("package", "monitoring", "alerts-test.yml"));
    private static final Pattern FIRES = Pattern.compile("alertname: (\\w+)\\s+exp_alerts:\\s+- exp_labels:");

    @Test
    void each_alert_has_series_that_it_fires_for() throws Exception {
        var firing = FIRES.matcher(Files.readString(SERIES))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
        assertThat(firing).isEqualTo(Prometheus.alerts());
    }

    @Test
    void alerts_fire_for_these_series_and_for_no_others() throws Exception {
        assumeTrue(Prometheus.isInstalled(), Prometheus.MISSING);
        assertThat(ShortProcess.require("promtool", "test", "rules", SERIES.toString()))
                .contains("SUCCESS");
    }
}
