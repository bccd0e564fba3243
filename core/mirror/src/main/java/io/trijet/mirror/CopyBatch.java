// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.StoredMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.InflaterInputStream;

/// A batch of copied messages, sent in one request. Pure.
///
/// A send request has one `sysFlag`, which indicates whether its bodies are compressed. If all bodies agree, they are
/// left unchanged. Otherwise those compressed with zlib, the clients' default, are decompressed, so that a mix of small
/// and large messages is not sent one by one.
record CopyBatch(List<StoredMessage> originals, List<BatchBody.Part> parts, int sysFlag) {
    /// The maximum size of a batch of several messages. Brokers accept 4 MiB by default.
    static final int MAX_BYTES = 1 << 20;

    private static final int COMPRESSION = MessageSysFlag.COMPRESSED | MessageSysFlag.COMPRESSION_MASK;
    /// The flags that indicate zlib compression. Version 4 clients do not set a compression type.
    private static final Set<Integer> ZLIB = Set.of(MessageSysFlag.COMPRESSED, MessageSysFlag.COMPRESSED | 3 << 8);

    /// Returns the longest prefix of `waiting` that fits one batch, with at least one message.
    static CopyBatch of(List<StoredMessage> waiting, Function<StoredMessage, Provenance> provenance) {
        boolean isMixed =
                waiting.stream().map(CopyBatch::compression).distinct().count() > 1;
        var parts = new ArrayList<BatchBody.Part>();
        int sysFlag = 0;
        long bytes = 0;
        for (var original : waiting) {
            var plain = isMixed && ZLIB.contains(compression(original))
                    ? decompressed(original.body())
                    : Optional.<MemorySegment>empty();
            int partSysFlag = plain.isPresent() ? 0 : compression(original);
            var part = new BatchBody.Part(
                    original.flag(),
                    plain.orElse(original.body()),
                    CopyProperties.of(original, provenance.apply(original)));
            bytes += BatchBody.size(List.of(part));
            if (!parts.isEmpty() && (partSysFlag != sysFlag || bytes > MAX_BYTES)) break;
            sysFlag = partSysFlag;
            parts.add(part);
        }
        return new CopyBatch(List.copyOf(waiting.subList(0, parts.size())), parts, sysFlag);
    }

    static int compression(StoredMessage message) {
        return (message.sysFlag() & MessageSysFlag.COMPRESSED) == 0 ? 0 : message.sysFlag() & COMPRESSION;
    }

    /// Decompresses a body. Returns empty if it is not valid zlib data, or if the result is empty or larger than a
    /// batch.
    private static Optional<MemorySegment> decompressed(MemorySegment body) {
        try (var in = new InflaterInputStream(new ByteArrayInputStream(body.toArray(ValueLayout.JAVA_BYTE)))) {
            var plain = in.readNBytes(MAX_BYTES + 1);
            return plain.length == 0 || plain.length > MAX_BYTES
                    ? Optional.empty()
                    : Optional.of(MemorySegment.ofArray(plain));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    long bytes() {
        return BatchBody.size(parts);
    }
}
