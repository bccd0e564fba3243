// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Network;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// A connection to the member port of a test's node, as a node makes it that asks to join.
final class JoiningPeer implements AutoCloseable {
    private static final int MAGIC = 0x54724a74;
    private static final int VISIT = 2;
    private static final int NONCE_BYTES = 32;

    private final Properties config = new Properties();
    private final Socket socket;
    private final DataInputStream in;
    private final byte[] hello;
    private long checksumSeed;
    private long frameCount;

    /// Connects, and sends a first message of this length.
    JoiningPeer(NodePlan node, int helloBytes) throws IOException {
        config.load(new StringReader(Files.readString(node.configFile())));
        hello = hello(config.getProperty("cluster-id", ""), node.name(), helloBytes);
        socket = new Socket(node.host(), node.member());
        socket.setSoTimeout((int) TestCluster.PATIENCE.toMillis());
        in = new DataInputStream(socket.getInputStream());
        write(hello);
    }

    /// The sender's name fills what the other fields leave.
    private static byte[] hello(String clusterId, String to, int bytes) {
        var hello = ByteBuffer.allocate(bytes).putInt(MAGIC).putInt(VISIT);
        var from = "x".repeat(hello.remaining() - 3 * Short.BYTES - clusterId.length() - to.length() - NONCE_BYTES);
        for (var name : List.of(clusterId, from, to))
            hello.putShort((short) name.length()).put(ascii(name));
        return hello.array();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /// Completes the handshake with the cluster's secret.
    void authenticate() throws IOException, GeneralSecurityException {
        var challenge = read().orElseThrow();
        write(proof("trijet member dial", challenge));
        assertThat(read().orElseThrow()).isEqualTo(proof("trijet member accept", challenge));
        checksumSeed =
                ByteBuffer.wrap(proof("trijet checksum dialler", challenge)).getLong();
    }

    private byte[] proof(String label, byte[] challenge) throws IOException, GeneralSecurityException {
        var secret =
                Files.readString(Path.of(config.getProperty("secret-file", ""))).strip();
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(ascii(secret), "HmacSHA256"));
        mac.update(ascii(label));
        mac.update(hello);
        return mac.doFinal(challenge);
    }

    /// Sends a valid frame of this length, whose message is zeros.
    void sendFrame(int bytes) throws IOException {
        var channel = ascii(Network.JOINING);
        var frame =
                ByteBuffer.allocate(bytes).putInt(0).put((byte) channel.length).put(channel);
        var checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(checksumSeed)
                .putLong(frameCount++)
                .array());
        checksum.update(frame.array(), Integer.BYTES, bytes - Integer.BYTES);
        write(frame.putInt(0, (int) checksum.getValue()).array());
    }

    private void write(byte[] message) throws IOException {
        try {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + message.length)
                            .putInt(message.length)
                            .put(message)
                            .array());
        } catch (SocketException _) {
            // The node has closed the connection, which `read` reports.
        }
    }

    /// The node's next message; empty if it has closed the connection.
    Optional<byte[]> read() throws IOException {
        try {
            return Optional.of(in.readNBytes(in.readInt()));
        } catch (EOFException | SocketException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
