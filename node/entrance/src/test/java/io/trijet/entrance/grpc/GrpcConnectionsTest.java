// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.environment.MemoryBudget;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.tls.NodeTls;
import io.trijet.runtime.tls.TlsSettings;
import io.trijet.session.call.CallService;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The timers of the gRPC port, and connections that end before their first byte, on an event loop in virtual time.
final class GrpcConnectionsTest {
    private final ServerConfig config = ServerConfig.of(Configuration.load(null, Map.of(), Map.of()), "cluster");
    private final CountingMeter meter = new CountingMeter();
    private final NodeTls tls = NodeTls.open(TlsSettings.OFF, meter);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final CallMemory memory = new CallMemory(MemoryBudget.standard(), 2);

    GrpcConnectionsTest() throws Exception {
        channel.freezeTime();
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        tls.close();
    }

    private GrpcConnections newLoop() {
        CallService service = (_, _, _, _) -> {
            throw new AssertionError("no call is expected");
        };
        return new GrpcConnections(
                service,
                new GrpcLimits(config.remoting(), 1 << 20, 10, 10),
                new SystemClock(),
                meter,
                memory,
                channel.eventLoop());
    }

    private void accept() {
        channel.pipeline()
                .addLast(new SharedPortTls(new GrpcTls(tls, List.of("localhost")), newLoop(), new SendBacklog()));
    }

    private void passSeconds(long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    @Test
    void a_client_that_sends_nothing_is_disconnected_at_the_frame_deadline() {
        accept();

        passSeconds(config.remoting().frameDeadline().toSeconds() - 1);
        assertThat(channel.isOpen()).isTrue();
        passSeconds(1);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void a_reset_before_the_first_byte_closes_the_connection_without_an_unhandled_exception() {
        accept();

        channel.pipeline().fireExceptionCaught(new SocketException("Connection reset"));

        channel.checkException();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void a_large_request_is_admitted_after_another_loop_has_released_the_memory() {
        long bytes = 2 * memory.messageBytesPerLoop();
        var first = newLoop().largeMessages().share().claim(bytes, () -> {});
        var second = newLoop().largeMessages().share().claim(bytes, () -> {});
        passSeconds(1);
        assertThat(second.isGranted()).isFalse();

        first.release();
        passSeconds(1);

        assertThat(second.isGranted()).isTrue();
    }
}
