// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// What a node reports about its logs, for backups and comparisons: the responses under `/v1/log` and `/v1/backup`.
public final class LogAnswers {
    private LogAnswers() {}

    /// CRC-32C of a range, in hexadecimal.
    public record RangeChecksum(
            @JsonProperty("group") String brokerName, long from, long to, long bytes, String checksum) {}

    /// The messages between `from` and `to` that a node holds but does not serve while it has no leader.
    public record UnservedRange(
            @JsonProperty("group") String brokerName,
            long safeEnd,
            long from,
            long to,
            long end,
            Optional<ByteBuffer> messages) {}

    /// The cluster metadata that a backup needs.
    public record BackupSource(
            String cluster,
            String clusterId,
            String node,
            long segmentBytes,
            @JsonProperty("groups") List<String> brokerNames) {}

    /// The safe end (high watermark) of a log, freshly confirmed by its leader.
    public record LeaderEnd(long safeEnd) {}

    /// The bounds of a log. `termBefore` is the term of the record that ends at the requested position.
    public record LogExtent(long start, long startTerm, int startChain, long safeEnd, long termBefore) {}
}
