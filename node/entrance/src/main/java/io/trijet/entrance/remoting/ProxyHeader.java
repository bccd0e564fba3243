// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.trijet.environment.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The first handler of a connection from a load balancer. Reads the PROXY protocol header (version 1 or 2), which
/// identifies the client, and then removes itself. Owned by the connection's loop.
///
/// The header is required. If it were optional, a client behind a load balancer that sends none could send its own.
public final class ProxyHeader extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Address> CLIENT = AttributeKey.valueOf("client");

    /// The maximum size of the header's extension fields (TLVs). Cloud load balancers add a few.
    private static final int MAX_EXTENSION_BYTES = 4096;

    private final Runnable whenRead;
    private final Consumer<String> whenRejected;
    private final Future<?> deadline;
    private boolean isOver;

    private ProxyHeader(Channel channel, Duration within, Runnable whenRead, Consumer<String> whenRejected) {
        this.whenRead = whenRead;
        this.whenRejected = whenRejected;
        deadline = channel.eventLoop()
                .schedule(
                        () -> reject(channel, "nothing was received within " + within),
                        within.toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    /// Installs the handlers that read the header. Afterwards, `whenRead` adds the protocol's handlers. If the
    /// connection is rejected instead, `whenRejected` receives the reason.
    static void expect(Channel channel, Duration within, Runnable whenRead, Consumer<String> whenRejected) {
        channel.pipeline()
                .addLast(
                        new HAProxyMessageDecoder(MAX_EXTENSION_BYTES, true),
                        new ProxyHeader(channel, within, whenRead, whenRejected));
    }

    /// Returns the client's address as reported by a load balancer, or else the socket's remote address.
    public static Address clientOf(Channel channel) {
        var reported = channel.attr(CLIENT).get();
        if (reported != null) return reported;
        return channel.remoteAddress() instanceof InetSocketAddress socket
                ? new Address(socket.getAddress().getHostAddress(), socket.getPort())
                : new Address("unknown", 0);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (!isOver && message instanceof HAProxyMessage header) onHeader(ctx, header);
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    /// Records the client's address, and replaces this handler with the protocol's handlers. A header without an IP
    /// address comes from the load balancer's own health check.
    private void onHeader(ChannelHandlerContext ctx, HAProxyMessage header) {
        var protocol = header.proxiedProtocol();
        boolean isTcp = protocol == HAProxyProxiedProtocol.TCP4 || protocol == HAProxyProxiedProtocol.TCP6;
        if (isTcp && header.command() == HAProxyCommand.PROXY)
            ctx.channel()
                    .attr(CLIENT)
                    .set(new Address(
                            InetAddress.ofLiteral(header.sourceAddress()).getHostAddress(), header.sourcePort()));
        end();
        whenRead.run();
        ctx.fireChannelActive();
        ctx.pipeline().remove(this);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            var _ = ctx.close();
        } else reject(ctx.channel(), "the peer sent other data");
    }

    private void reject(Channel channel, String why) {
        if (isOver) return;
        end();
        whenRejected.accept("proxy-protocol-from lists this address, so a PROXY header must come first, but " + why);
        var _ = channel.close();
    }

    private void end() {
        isOver = true;
        deadline.cancel(false);
    }
}
