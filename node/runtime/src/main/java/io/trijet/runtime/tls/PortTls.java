// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.trijet.runtime.buffer.CountedTls;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Secures the connections of one kind of port, those of clients or those of members.
///
/// The expensive parts of a handshake (signatures, key exchange) run on `executor`, not on the event loop.
public final class PortTls {
    /// The instance for plaintext ports, which adds no handler.
    public static final PortTls OFF = new PortTls(
            TlsMode.DISABLED,
            () -> {
                throw new IllegalStateException("TLS is off");
            },
            () -> {
                throw new IllegalStateException("TLS is off");
            },
            Runnable::run);

    private final TlsMode mode;
    private final Supplier<SslContext> accepting;
    private final Supplier<SslContext> dialling;
    private final Executor executor;

    PortTls(TlsMode mode, Supplier<SslContext> accepting, Supplier<SslContext> dialling, Executor executor) {
        this.mode = mode;
        this.accepting = accepting;
        this.dialling = dialling;
        this.executor = executor;
    }

    public TlsMode mode() {
        return mode;
    }

    /// Adds TLS detection to an accepted connection; must be called before other handlers are added. If the peer
    /// uses plaintext, `whenPlain` runs, and the connection is then closed if TLS is required.
    public void accept(Channel channel, Runnable whenPlain) {
        if (mode == TlsMode.DISABLED) return;
        boolean mayBePlain = mode == TlsMode.PERMISSIVE;
        channel.pipeline().addLast(new TlsDetector(() -> handler(accepting, channel), mayBePlain, whenPlain));
    }

    /// Adds TLS to an outgoing connection; must be called before other handlers are added.
    public void dial(Channel channel) {
        channel.pipeline().addLast(handler(dialling, channel));
    }

    private SslHandler handler(Supplier<SslContext> context, Channel channel) {
        return CountedTls.of(context.get(), channel, executor);
    }
}
