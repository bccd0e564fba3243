// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.day.UpgradeProgress.NodeVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UpgradeProgressTest {
    private static UpgradeProgress of(String first, String second) {
        return new UpgradeProgress(5, List.of(new NodeVersion("n0", first), new NodeVersion("n1", second)));
    }

    @Test
    void every_node_must_report_the_expected_version() {
        assertThat(of("0.3.0", "0.3.0").mismatch("0.3.0")).isEmpty();
        assertThat(of("0.3.0", "0.4.0").mismatch("0.3.0").orElseThrow()).contains("n1 runs 0.4.0");
        assertThat(of("0.3.0", "").mismatch("0.3.0").orElseThrow()).contains("n1 does not respond");
        assertThat(new UpgradeProgress(5, List.of()).mismatch("0.3.0")).isPresent();
    }
}
