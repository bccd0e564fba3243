// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes connections in plain text and by TLS on one port, as RocketMQ's proxy does: some clients insist on the one,
/// some on the other. The first byte tells which it is.
public final class SharedPortTls {
    private static final Logger LOG = LoggerFactory.getLogger(SharedPortTls.class);
    private static final byte GREETING = 0x16;

    private final Supplier<CompletableFuture<SslContext>> certificate;
    private final boolean mayBePlain;
    private final Predicate<Channel> admission;
    private final InternalProtocolNegotiator.ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    /// `certificate` is asked for each connection, so that a new one counts at once. It may take its time. `admission`
    /// closes connections that are not served.
    public SharedPortTls(
            Supplier<CompletableFuture<SslContext>> certificate, boolean mayBePlain, Predicate<Channel> admission) {
        this.admission = admission;
        this.certificate = certificate;
        this.mayBePlain = mayBePlain;
    }

    /// `setUp` prepares each admitted connection, and returns what its calls know of it.
    InternalProtocolNegotiator.ProtocolNegotiator negotiator(
            BiFunction<Channel, GrpcHttp2ConnectionHandler, Attributes> setUp) {
        return new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return plain.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
                return new Detector(grpc, setUp);
            }

            @Override
            public void close() {
                plain.close();
            }
        };
    }

    /// Makes room for the handler that fits.
    private final class Detector extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler grpc;
        private final BiFunction<Channel, GrpcHttp2ConnectionHandler, Attributes> setUp;
        private @Nullable ProtocolNegotiationEvent begun;
        private boolean isDecided;

        Detector(GrpcHttp2ConnectionHandler grpc, BiFunction<Channel, GrpcHttp2ConnectionHandler, Attributes> setUp) {
            this.setUp = setUp;
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            isDecided = !admission.test(ctx.channel());
        }

        /// The next handler is told of the connection once it is there.
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (event instanceof ProtocolNegotiationEvent start) begun = start;
            else super.userEventTriggered(ctx, event);
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (isDecided) return;
            boolean isTls = in.getByte(in.readerIndex()) == GREETING;
            if (!isTls && !mayBePlain) {
                in.skipBytes(in.readableBytes());
                var _ = ctx.close();
                return;
            }
            isDecided = true;
            if (isTls) secure(ctx);
            else makeWay(ctx, plain.newHandler(grpc));
        }

        /// The client waits where a certificate has to be made first.
        private void secure(ChannelHandlerContext ctx) {
            ctx.channel().config().setAutoRead(false);
            var _ = certificate
                    .get()
                    .whenComplete((context, failure) -> ctx.executor().execute(() -> {
                        if (failure != null) {
                            LOG.warn("gRPC clients cannot connect by TLS: {}", failure.getMessage());
                            var _ = ctx.close();
                            return;
                        }
                        makeWay(
                                ctx,
                                InternalProtocolNegotiators.serverTls(context).newHandler(grpc));
                        ctx.channel().config().setAutoRead(true);
                    }));
        }

        /// What was read goes to the handler that takes over.
        private void makeWay(ChannelHandlerContext ctx, ChannelHandler next) {
            ctx.pipeline().addAfter(ctx.name(), null, next);
            if (begun != null) {
                var attributes = InternalProtocolNegotiationEvent.getAttributes(begun).toBuilder()
                        .setAll(setUp.apply(ctx.channel(), grpc))
                        .build();
                ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(begun, attributes));
            }
            ctx.pipeline().remove(this);
        }
    }
}
