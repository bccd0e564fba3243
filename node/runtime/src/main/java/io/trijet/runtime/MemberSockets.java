// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.EpollChannelOption;
import io.trijet.environment.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/// Opens the TCP sockets between members, on the network's event loop. The `begin` callback initializes each new
/// channel.
record MemberSockets(EventLoops loops, SingleThreadEventLoop loop, MemberLimits limits) {
    private static final int CONNECT_MILLIS = 1_000;

    Channel listen(Address listen, Consumer<Channel> begin) throws IOException {
        var bind = new ServerBootstrap()
                .group(loop, loop)
                .channel(loops.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(initializer(begin))
                .bind(listen.host(), listen.port())
                .awaitUninterruptibly();
        if (!bind.isSuccess()) {
            var why = bind.cause().getMessage();
            throw new IOException("cannot listen for members on " + listen + " (member-listen): " + why, bind.cause());
        }
        return bind.channel();
    }

    ChannelFuture connect(InetSocketAddress address, Consumer<Channel> begin) {
        return new Bootstrap()
                .group(loop)
                .channel(loops.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(initializer(begin))
                .connect(address);
    }

    private ChannelInitializer<Channel> initializer(Consumer<Channel> begin) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                // Detects a dead peer sooner than `MemberSilence` if sent bytes are not even acknowledged.
                if (loops.isEpoll()) {
                    channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, (int)
                            limits.silence().toMillis());
                    channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, 1);
                    channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, 1);
                }
                begin.accept(channel);
            }
        };
    }
}
