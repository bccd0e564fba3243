// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.trijet.grpc.wire.Digest;
import io.trijet.grpc.wire.DigestType;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.StoredMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/// Decompresses the bodies of one response: remoting clients compress large bodies in a format that not every gRPC
/// client can read. A few small bodies can inflate to more than a node's memory, so the remaining budget is tracked.
public final class BodyDecompressor {
    static final int MAX_BYTES = 16 << 20;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int CHUNK_BYTES = 16 << 10;

    private final MessageDigest md5;
    private int leftBytes = MAX_BYTES;

    public BodyDecompressor() {
        try {
            md5 = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has MD5", e);
        }
    }

    public static boolean isCompressed(StoredMessage stored) {
        return (stored.sysFlag() & MessageSysFlag.COMPRESSED) != 0;
    }

    public int inflatedBytes() {
        return MAX_BYTES - leftBytes;
    }

    /// Wraps the bytes without copying. They must not change afterwards.
    static ByteString view(MemorySegment bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.asByteBuffer());
    }

    /// Returns the body's MD5 digest, as RocketMQ does. A CRC would not work: each client formats it differently,
    /// and treats a mismatch as corruption.
    Digest digest(ByteString body) {
        body.asReadOnlyByteBufferList().forEach(md5::update);
        return Digest.newBuilder()
                .setType(DigestType.MD5)
                .setChecksum(HEX.formatHex(md5.digest()))
                .build();
    }

    /// Returns the uncompressed body. Returns empty if the compression format is unsupported, or if the response's
    /// decompressed bodies would exceed `MAX_BYTES`. The client then receives the compressed bytes.
    Optional<ByteString> of(StoredMessage stored) {
        if (!isCompressed(stored)) return Optional.of(view(stored.body()));
        var inflater = new Inflater();
        // This buffer grows without copying.
        var all = ByteString.newOutput();
        try {
            inflater.setInput(stored.body().toArray(ValueLayout.JAVA_BYTE));
            var some = new byte[CHUNK_BYTES];
            while (!inflater.finished()) {
                int count = inflater.inflate(some);
                if (count == 0 || all.size() + count > leftBytes) return Optional.empty();
                all.write(some, 0, count);
            }
            return Optional.of(all.toByteString());
        } catch (DataFormatException _) {
            return Optional.empty();
        } finally {
            leftBytes -= all.size();
            inflater.end();
        }
    }
}
