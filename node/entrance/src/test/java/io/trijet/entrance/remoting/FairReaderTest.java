// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.environment.Clock;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.runtime.buffer.ClientPortMemory;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.text.RejectionLog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// An event loop in which each piece takes a whole pass.
final class FairReaderTest {
    private static final String PIECE = "x".repeat(FairReader.PIECE_BYTES);

    private final MemoryBudget budget = MemoryBudget.standard();
    private final SendBacklog backlog = new SendBacklog();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ArrayDeque<Runnable> passEnds = new ArrayDeque<>();
    private final List<String> pieces = new ArrayList<>();

    @BeforeEach
    void connect() {
        var clock = new Clock() {
            @Override
            public long nanos() {
                return pieces.size() * (FairScheduler.PASS_NANOS + 1);
            }

            @Override
            public long wallMillis() {
                return 0;
            }
        };
        var turns = new FairScheduler(clock, new FairScheduler.Passes(passEnds::add, Runnable::run));
        var rejections = new RejectionLog(LoggerFactory.getLogger(FairReaderTest.class), clock);
        var memory = new ClientPortMemory(budget, new CountingMeter(), rejections).open(channel);
        channel.pipeline()
                .addLast(
                        new FairReader(turns, memory, backlog, clock::nanos),
                        new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(ChannelHandlerContext ctx, ByteBuf piece) {
                                pieces.add(piece.toString(StandardCharsets.US_ASCII));
                            }
                        });
    }

    private ByteBuf receive(String text) {
        var bytes = Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII));
        channel.writeInbound(bytes);
        return bytes;
    }

    private void nextPass() {
        passEnds.remove().run();
    }

    @Test
    void reading_pauses_until_all_pieces_have_had_their_turn_in_order() {
        var first = receive(PIECE + "rest");
        receive("next");
        assertThat(pieces).containsExactly(PIECE);

        nextPass();
        assertThat(pieces).containsExactly(PIECE, "rest");
        assertThat(channel.config().isAutoRead()).isFalse();

        nextPass();
        assertThat(pieces).containsExactly(PIECE, "rest", "next");
        assertThat(channel.config().isAutoRead()).isTrue();
        assertThat(first.refCnt()).isZero();
        assertThat(budget.usedBytes(MemoryShare.NETWORK)).isZero();
    }

    @Test
    void reading_stays_off_if_another_handler_has_turned_it_off() {
        channel.config().setAutoRead(false);
        receive(PIECE + "rest");

        nextPass();

        assertThat(pieces).containsExactly(PIECE, "rest");
        assertThat(channel.config().isAutoRead()).isFalse();
    }

    @Test
    void a_backlog_lasts_until_the_socket_has_been_read_to_its_end() {
        receive(PIECE + "rest");
        nextPass();
        assertThat(backlog.exists()).isTrue();

        nextPass();
        receive("next");

        assertThat(backlog.exists()).isFalse();
    }

    @Test
    void closing_frees_the_bytes_that_wait() {
        var bytes = receive(PIECE + "rest");
        assertThat(budget.usedBytes(MemoryShare.NETWORK)).isEqualTo(bytes.capacity());

        channel.close().syncUninterruptibly();
        nextPass();

        assertThat(pieces).containsExactly(PIECE);
        assertThat(bytes.refCnt()).isZero();
        assertThat(budget.usedBytes(MemoryShare.NETWORK)).isZero();
    }
}
