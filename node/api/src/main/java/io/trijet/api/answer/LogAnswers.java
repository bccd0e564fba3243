// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// What a node reports about its logs, for backups and comparisons: the responses under `/v1/log` and `/v1/backup`.
public final class LogAnswers {
    private LogAnswers() {}

    /// The CRC-32C of a byte range of a shard's log, in hexadecimal.
    public record RangeChecksum(
            @JsonProperty("group") String brokerName, long from, long to, long bytes, String checksum) {}

    /// A range of messages above a leaderless replica's high watermark, which it stores but cannot serve to
    /// consumers. `from` and `to` are log positions.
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

    /// A shard's high watermark, read by its leader after verifying that it is still the leader.
    public record LeaderEnd(long safeEnd) {}

    /// The bounds of a log. `termBefore` is the term of the record that ends at the requested position.
    public record LogExtent(long start, long startTerm, int startChain, long safeEnd, long termBefore) {}
}
