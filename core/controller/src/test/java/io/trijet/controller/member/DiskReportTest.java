// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DiskReportTest {
    @Test
    void a_disk_report_survives_encoding() {
        var max = new DiskReport(1L << 44, 1L << 43, Collections.nCopies(NodeConfig.MAX_SHARDS, 1L << 38));
        assertThat(DiskReport.decode(max.encode())).contains(max);
    }

    @Test
    void an_impossible_or_truncated_disk_report_is_rejected() {
        for (var wrong : List.of(
                new DiskReport(0, 0, List.of()),
                new DiskReport(5, 6, List.of()),
                new DiskReport(5, 1, List.of(-1L)),
                new DiskReport(5, 1, List.of(Long.MAX_VALUE)),
                new DiskReport(5, 1, Collections.nCopies(NodeConfig.MAX_SHARDS + 1, 0L))))
            assertThat(DiskReport.decode(wrong.encode())).as("%s", wrong).isEmpty();
        var whole = new DiskReport(5, 1, List.of(1L)).encode();
        assertThat(DiskReport.decode(whole.asSlice(0, whole.byteSize() - 1))).isEmpty();
        assertThat(DiskReport.decode(MemorySegment.ofArray(new byte[0]))).isEmpty();
    }
}
