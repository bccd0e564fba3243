// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.cluster.ShortProcess;
import java.io.IOException;
import java.nio.file.Path;

/// Measures the reachable objects of another JVM, after a full garbage collection.
final class LiveHeap {
    private LiveHeap() {}

    static long bytes(long pid) throws IOException, InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        var histogram = ShortProcess.require(jcmd.toString(), Long.toString(pid), "GC.class_histogram");
        // A row is `RANK: INSTANCES BYTES CLASS`. Fillers are gaps that the collector did not compact.
        long bytes = histogram
                .lines()
                .map(line -> line.strip().split(" +", 4))
                .filter(row -> row.length == 4 && row[0].matches("\\d+:") && !row[3].contains("jdk.internal.vm.Filler"))
                .mapToLong(row -> Long.parseLong(row[2]))
                .sum();
        if (bytes == 0) throw new IOException("jcmd printed no histogram: " + histogram);
        return bytes;
    }
}
