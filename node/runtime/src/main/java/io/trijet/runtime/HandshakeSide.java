// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.NodeId;
import io.trijet.runtime.Handshake.Hello;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// State machine for one side of a handshake: takes messages and returns the next step. Pure; the nonces are
/// passed in.
abstract sealed class HandshakeSide {
    /// The action to take after receiving a handshake message.
    @SuppressWarnings("ArrayRecordComponent") // Bytes for the wire, never compared.
    sealed interface Step {
        record Answer(byte[] bytes) implements Step {}

        /// The peer has proven its identity. `last` is the final handshake message, if this side still has to
        /// send one.
        record Established(NodeId peer, Optional<byte[]> last, long sendSeed, long receiveSeed) implements Step {}

        /// The handshake failed, and the connection must be closed without a response.
        record Rejected(String why) implements Step {}
    }

    final ClusterSecret secret;
    final byte[] nonce;
    private final Supplier<byte[]> binding;

    /// Creates one side. `binding` is called after the peer's first message and returns the TLS channel binding:
    /// bytes that only the two ends of the connection know, or none without TLS. Both proofs include these bytes.
    private HandshakeSide(ClusterSecret secret, byte[] nonce, Supplier<byte[]> binding) {
        this.secret = secret;
        this.nonce = nonce;
        this.binding = binding;
    }

    final byte[] bound(byte[] challenge) {
        var extra = binding.get();
        var both = Arrays.copyOf(challenge, challenge.length + extra.length);
        System.arraycopy(extra, 0, both, challenge.length, extra.length);
        return both;
    }

    abstract Step step(byte[] message);

    /// Returns whether the dialler is a non-member that requests to join.
    abstract boolean isJoin();

    /// The side that opened the connection.
    static final class Dialler extends HandshakeSide {
        private final Hello hello;
        /// The acceptor's challenge, followed by the channel binding; null until the challenge is received.
        private byte @Nullable [] challenge;

        Dialler(
                ClusterSecret secret,
                byte[] nonce,
                Supplier<byte[]> binding,
                String clusterId,
                NodeId self,
                NodeId peer) {
            this(secret, nonce, binding, new Hello(Handshake.VERSION, clusterId, self, peer, nonce));
        }

        /// Creates a dialler that sends `hello`, which must contain `nonce`.
        Dialler(ClusterSecret secret, byte[] nonce, Supplier<byte[]> binding, Hello hello) {
            super(secret, nonce, binding);
            this.hello = hello;
        }

        @Override
        boolean isJoin() {
            return hello.version() == Handshake.JOIN;
        }

        byte[] hello() {
            return hello.encoded();
        }

        @Override
        Step step(byte[] message) {
            var known = challenge;
            if (known == null) {
                if (message.length != Handshake.NONCE_BYTES)
                    return new Step.Rejected("its challenge has the wrong length");
                challenge = bound(message);
                return new Step.Answer(Handshake.dialProof(secret, hello(), challenge));
            }
            boolean proven = ClusterSecret.same(message, Handshake.acceptProof(secret, hello(), known));
            if (!proven) return new Step.Rejected("failed to authenticate with the cluster secret");
            return new Step.Established(
                    hello.to(),
                    Optional.empty(),
                    Handshake.checksumSeed(secret, true, hello(), known),
                    Handshake.checksumSeed(secret, false, hello(), known));
        }
    }

    /// The side that accepted the connection.
    static final class Acceptor extends HandshakeSide {
        private final String clusterId;
        private final NodeId self;
        private final Predicate<NodeId> mayDial;
        /// The dialler's hello; null until it is received.
        private @Nullable Hello hello;

        /// Creates an acceptor. `mayDial` tests whether a member is expected to connect to this node.
        Acceptor(
                ClusterSecret secret,
                byte[] nonce,
                Supplier<byte[]> binding,
                String clusterId,
                NodeId self,
                Predicate<NodeId> mayDial) {
            super(secret, nonce, binding);
            this.clusterId = clusterId;
            this.self = self;
            this.mayDial = mayDial;
        }

        @Override
        boolean isJoin() {
            var known = hello;
            return known != null && known.version() == Handshake.JOIN;
        }

        @Override
        Step step(byte[] message) {
            var known = hello;
            return known == null ? onHello(message) : onProof(known, message);
        }

        private Step onHello(byte[] message) {
            var decoded = Hello.decode(message);
            if (decoded.isEmpty()) return new Step.Rejected("does not use the member protocol");
            var rejection = Handshake.rejection(decoded.get(), clusterId, self);
            if (rejection.isPresent()) return new Step.Rejected(rejection.get());
            var from = decoded.get().from();
            boolean isJoin = decoded.get().version() == Handshake.JOIN;
            if (!isJoin && !mayDial.test(from))
                return new Step.Rejected("claims to be " + from + ", which is not expected to connect to this node");
            hello = decoded.get();
            return new Step.Answer(Arrays.copyOf(nonce, nonce.length));
        }

        private Step onProof(Hello known, byte[] message) {
            var transcript = known.encoded();
            var challenge = bound(nonce);
            if (!ClusterSecret.same(message, Handshake.dialProof(secret, transcript, challenge))) {
                return new Step.Rejected(
                        "claims to be " + known.from() + " but failed to authenticate with the cluster secret");
            }
            return new Step.Established(
                    known.from(),
                    Optional.of(Handshake.acceptProof(secret, transcript, challenge)),
                    Handshake.checksumSeed(secret, false, transcript, challenge),
                    Handshake.checksumSeed(secret, true, transcript, challenge));
        }
    }
}
