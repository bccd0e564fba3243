// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The bytes that nodes of released versions send and expect.
final class ReportLayoutsTest {
    private static String hex(MemorySegment bytes) {
        return HexFormat.of().formatHex(bytes.toArray(ValueLayout.JAVA_BYTE));
    }

    @Test
    void a_disk_report_has_the_total_the_used_bytes_and_each_shard() {
        assertThat(hex(new DiskReport(0x300, 0x20, List.of(1L)).encode()))
                .isEqualTo("0000000000000300" + "0000000000000020" + "0000000000000001");
    }

    @Test
    void a_memory_report_has_the_limit_and_each_led_shard() {
        assertThat(hex(new MemoryReport(0x300, new TreeMap<>(Map.of(2, 0x10L))).encode()))
                .isEqualTo("0000000000000300" + "02" + "0000000000000010");
    }
}
