// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.runtime.HandshakeSide.Acceptor;
import io.trijet.runtime.HandshakeSide.Dialler;
import io.trijet.runtime.HandshakeSide.Step;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class HandshakeTest {
    private static final NodeId N0 = new NodeId("n0");
    private static final NodeId N1 = new NodeId("n1");
    private static final ClusterSecret SECRET = secret("what all members know");

    private static ClusterSecret secret(String text) {
        return new ClusterSecret(text.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] nonce(int fill) {
        var nonce = new byte[Handshake.NONCE_BYTES];
        Arrays.fill(nonce, (byte) fill);
        return nonce;
    }

    private static Dialler dialler(ClusterSecret secret, String cluster, int nonce) {
        return new Dialler(secret, nonce(nonce), () -> new byte[0], cluster, N0, N1);
    }

    private static Acceptor acceptor(ClusterSecret secret, int nonce) {
        return new Acceptor(secret, nonce(nonce), () -> new byte[0], "c1", N1, Predicate.isEqual(N0));
    }

    private static byte[] answer(Step step) {
        assertThat(step).isInstanceOf(Step.Answer.class);
        return ((Step.Answer) step).bytes();
    }

    private static Step.Established established(Step step) {
        assertThat(step).isInstanceOf(Step.Established.class);
        return (Step.Established) step;
    }

    private static String rejection(Step step) {
        assertThat(step).isInstanceOf(Step.Rejected.class);
        return ((Step.Rejected) step).why();
    }

    @Test
    void two_members_authenticate_each_other_and_agree_on_checksum_seeds() {
        var dialler = dialler(SECRET, "c1", 1);
        var acceptor = acceptor(SECRET, 2);
        var challenge = answer(acceptor.step(dialler.hello()));
        var accepted = established(acceptor.step(answer(dialler.step(challenge))));
        var dialled = established(dialler.step(accepted.last().orElseThrow()));
        assertThat(accepted.peer()).isEqualTo(N0);
        assertThat(dialled.peer()).isEqualTo(N1);
        assertThat(dialled.sendSeed()).isEqualTo(accepted.receiveSeed()).isNotEqualTo(dialled.receiveSeed());
        assertThat(dialled.receiveSeed()).isEqualTo(accepted.sendSeed());
    }

    @Test
    void a_dialler_with_the_wrong_secret_receives_only_the_challenge() {
        var dialler = dialler(secret("a guess that is wrong"), "c1", 1);
        var acceptor = acceptor(SECRET, 2);
        var challenge = answer(acceptor.step(dialler.hello()));
        assertThat(challenge).isEqualTo(nonce(2));
        assertThat(rejection(acceptor.step(answer(dialler.step(challenge))))).contains("n0", "failed to authenticate");
    }

    @Test
    void an_acceptor_with_the_wrong_secret_is_rejected() {
        var dialler = dialler(SECRET, "c1", 1);
        var challenge = nonce(2);
        answer(dialler.step(challenge));
        var pretended = Handshake.acceptProof(secret("a guess that is wrong"), dialler.hello(), challenge);
        assertThat(rejection(dialler.step(pretended))).contains("failed to authenticate");
    }

    @Test
    void a_replayed_handshake_is_rejected() {
        var dialler = dialler(SECRET, "c1", 1);
        var first = acceptor(SECRET, 2);
        var hello = dialler.hello();
        var proof = answer(dialler.step(answer(first.step(hello))));
        established(first.step(proof));

        var second = acceptor(SECRET, 3);
        answer(second.step(hello));
        assertThat(rejection(second.step(proof))).contains("failed to authenticate");
    }

    @Test
    void a_proof_from_another_tls_connection_is_rejected() {
        var dialler = new Dialler(SECRET, nonce(1), () -> new byte[] {1}, "c1", N0, N1);
        var acceptor = new Acceptor(SECRET, nonce(2), () -> new byte[] {2}, "c1", N1, Predicate.isEqual(N0));
        var passedOn = answer(dialler.step(answer(acceptor.step(dialler.hello()))));
        assertThat(rejection(acceptor.step(passedOn))).contains("failed to authenticate");
    }

    @Test
    void a_reflected_proof_is_rejected() {
        var dialler = dialler(SECRET, "c1", 1);
        var proof = answer(dialler.step(nonce(2)));
        assertThat(rejection(dialler.step(proof))).contains("failed to authenticate");
    }

    @Test
    void a_wrong_cluster_id_a_wrong_target_and_an_unknown_node_are_rejected() {
        assertThat(rejection(acceptor(SECRET, 2).step(dialler(SECRET, "c2", 1).hello())))
                .contains("cluster id c2");
        var misdirected = new Dialler(SECRET, nonce(1), () -> new byte[0], "c1", N0, new NodeId("n2"));
        assertThat(rejection(acceptor(SECRET, 2).step(misdirected.hello()))).contains("expects node n2");
        var stranger = new Dialler(SECRET, nonce(1), () -> new byte[0], "c1", new NodeId("n7"), N1);
        assertThat(rejection(acceptor(SECRET, 2).step(stranger.hello()))).contains("n7");
    }

    @Test
    void a_malformed_hello_is_rejected() {
        var hello = dialler(SECRET, "c1", 1).hello();
        for (int length = 0; length < hello.length; length++) {
            assertThat(rejection(acceptor(SECRET, 2).step(Arrays.copyOf(hello, length))))
                    .contains("does not use the member protocol");
        }
        assertThat(rejection(acceptor(SECRET, 2).step("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8))))
                .contains("does not use the member protocol");
        assertThat(rejection(dialler(SECRET, "c1", 1).step(new byte[31]))).contains("wrong length");
    }

    @Test
    void a_secret_is_never_printed() {
        assertThat(SECRET.toString()).doesNotContain("what all members know");
    }
}
