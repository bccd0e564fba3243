// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The handshake of a member connection, by which both members prove that they know the secret before any data
/// is accepted.
///
/// ```
///  dialler                                         acceptor
///  hello: magic, version, cluster, from, to, nonce ──►
///                                            ◄── challenge: nonce
///  proof: HMAC("dial", hello, challenge) ──►
///                                            ◄── proof: HMAC("accept", hello, challenge)
/// ```
///
/// The dialler authenticates first, so an unknown peer only receives random bytes. Both proofs contain both nonces, so
/// a recorded handshake cannot be replayed. The labels prevent one side's proof from being reflected as the other's.
/// Each direction's checksum seed is derived from the same transcript. Pure.
final class Handshake {
    static final int NONCE_BYTES = 32;
    static final int PROOF_BYTES = 32;
    /// The only protocol version that this build supports.
    static final int VERSION = 1;
    /// The value that a non-member sends in place of `VERSION` when it requests to join. Earlier builds reject it.
    static final int JOIN = 2;

    private static final int MAGIC = 0x54724a74; // TrJt

    private Handshake() {}

    /// The first message of a handshake, which names the cluster, the sender and the intended recipient.
    @SuppressWarnings("ArrayRecordComponent") // Never compared, and nobody else holds the nonce.
    record Hello(int version, String clusterId, NodeId from, NodeId to, byte[] nonce) {
        byte[] encoded() {
            var cluster = clusterId.getBytes(StandardCharsets.UTF_8);
            var source = from.name().getBytes(StandardCharsets.UTF_8);
            var target = to.name().getBytes(StandardCharsets.UTF_8);
            var buffer = ByteBuffer.allocate(4 + 4 + 6 + cluster.length + source.length + target.length + NONCE_BYTES);
            buffer.putInt(MAGIC).putInt(version);
            for (var name : new byte[][] {cluster, source, target}) {
                buffer.putShort((short) name.length).put(name);
            }
            return buffer.put(nonce).array();
        }

        /// Decodes a hello; empty if it is malformed.
        static Optional<Hello> decode(byte[] bytes) {
            var buffer = ByteBuffer.wrap(bytes);
            try {
                if (buffer.getInt() != MAGIC) return Optional.empty();
                int version = buffer.getInt();
                var cluster = name(buffer);
                var source = name(buffer);
                var target = name(buffer);
                if (buffer.remaining() != NONCE_BYTES) return Optional.empty();
                var nonce = new byte[NONCE_BYTES];
                buffer.get(nonce);
                return Optional.of(new Hello(version, cluster, new NodeId(source), new NodeId(target), nonce));
            } catch (BufferUnderflowException e) {
                return Optional.empty();
            }
        }

        private static String name(ByteBuffer buffer) {
            int length = Short.toUnsignedInt(buffer.getShort());
            if (length > buffer.remaining()) throw new BufferUnderflowException();
            var bytes = new byte[length];
            buffer.get(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    static byte[] dialProof(ClusterSecret secret, byte[] hello, byte[] challenge) {
        return secret.proof("trijet member dial", hello, challenge);
    }

    static byte[] acceptProof(ClusterSecret secret, byte[] hello, byte[] challenge) {
        return secret.proof("trijet member accept", hello, challenge);
    }

    /// Derives the checksum seed for one direction, so that frames from another connection or direction are
    /// rejected.
    static long checksumSeed(ClusterSecret secret, boolean fromDialler, byte[] hello, byte[] challenge) {
        var label = fromDialler ? "trijet checksum dialler" : "trijet checksum acceptor";
        return ByteBuffer.wrap(secret.proof(label, hello, challenge)).getLong();
    }

    /// Returns why `hello` is rejected, or empty if it is accepted. Its claims are not authenticated yet.
    static Optional<String> rejection(Hello hello, String clusterId, NodeId self) {
        if (hello.version() != VERSION && hello.version() != JOIN) {
            return Optional.of("uses member protocol " + hello.version() + ", but this node uses " + VERSION);
        }
        if (!hello.clusterId().equals(clusterId)) {
            return Optional.of(
                    "belongs to cluster id " + hello.clusterId() + ", but this node belongs to " + clusterId);
        }
        if (!hello.to().equals(self)) {
            return Optional.of("expects node " + hello.to() + ", but this node is " + self);
        }
        return Optional.empty();
    }
}
