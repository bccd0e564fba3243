// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.config.RemotingLimits;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.MemoryBudget;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Language;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.tls.PortTls;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How a connection ends for Java clients before 5.1.3, which overlook a normal close.
final class NoticeableCloseTest {
    private static final byte[] RESPONSE = {0, 0, 0, 1, 7};

    private final EventLoops loops = new EventLoops(1, new SystemClock(), 10, _ -> {});
    private final BlockingQueue<Connection> served = new LinkedBlockingQueue<>();
    /// The event loop blocks in a request until it gets a permit.
    private final Semaphore permits = new Semaphore(1);
    private final Socket socket = new Socket();
    private final Listener listener = new Listener(
            loops,
            new RemotingLimits(
                    3,
                    10,
                    4096,
                    8192,
                    Duration.ofMinutes(1),
                    Duration.ofMinutes(1),
                    64 * 1024,
                    1 << 20,
                    Duration.ofMinutes(1),
                    64 * 1024,
                    List.of()),
            () -> 100,
            PortTls.OFF,
            (_, from) -> {
                served.add(from);
                permits.acquireUninterruptibly();
            },
            new SystemClock(),
            new CountingMeter(),
            MemoryBudget.standard());

    @AfterEach
    void close() throws IOException {
        permits.release();
        socket.close();
        loops.close();
    }

    private Connection connect(Language language, String release) throws Exception {
        var address = listener.listen(new Address("127.0.0.1", 0));
        socket.connect(new InetSocketAddress(address.host(), address.port()));
        socket.setSoTimeout(60_000);
        var request = new Frame(
                HeaderEncoding.JSON,
                RequestCode.PULL_MESSAGE,
                language,
                ClientVersion.number(release),
                1,
                0,
                null,
                Fields.NONE,
                Response.NO_BODY);
        socket.getOutputStream().write(FrameCodec.encode(request).toArray(ValueLayout.JAVA_BYTE));
        return served.take();
    }

    private void assertEndsWithAnUndecodableFrame() throws IOException {
        var rest = MemorySegment.ofArray(socket.getInputStream().readAllBytes());
        assertThat(rest.asByteBuffer().getInt()).isEqualTo(rest.byteSize() - Integer.BYTES);
        assertThatThrownBy(() -> FrameCodec.decode(rest, Limits.DEFAULT)).isInstanceOf(MalformedFrameException.class);
    }

    @Test
    void a_close_ends_with_an_undecodable_frame_after_the_last_response() throws Exception {
        var connection = connect(Language.JAVA, "5.1.2");

        connection.push(MemorySegment.ofArray(RESPONSE));
        connection.close("a test");

        assertThat(socket.getInputStream().readNBytes(RESPONSE.length)).isEqualTo(RESPONSE);
        assertEndsWithAnUndecodableFrame();
    }

    @Test
    void a_clean_shutdown_ends_with_an_undecodable_frame() throws Exception {
        connect(Language.JAVA, "4.9.8");

        listener.close();
        loops.close();

        assertEndsWithAnUndecodableFrame();
    }

    @Test
    void a_drained_node_closes_its_port_and_then_ends_with_an_undecodable_frame() throws Exception {
        connect(Language.JAVA, "4.9.8");

        listener.disconnectOlderClients();

        assertEndsWithAnUndecodableFrame();
        try (var again = new Socket()) {
            assertThatThrownBy(() -> again.connect(socket.getRemoteSocketAddress()))
                    .isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void a_socket_that_is_closed_without_notice_as_when_the_process_dies_is_reset() throws Exception {
        connect(Language.JAVA, "4.9.8");

        loops.close();

        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void a_connection_of_a_blocked_loop_is_reset() throws Exception {
        permits.drainPermits();
        connect(Language.JAVA, "4.9.8");

        listener.cutOff(true);

        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @ParameterizedTest
    @CsvSource({"JAVA, 5.1.3", "GO, 4.5.2", "CPP, 4.5.2"})
    void other_clients_get_a_normal_close(Language language, String release) throws Exception {
        connect(language, release).close("a test");

        assertThat(socket.getInputStream().readAllBytes()).isEmpty();
    }
}
