// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;

/// The first handler of a port that accepts TLS. Inspects the first byte of a connection and replaces itself with the
/// matching handler.
///
/// RocketMQ's frames and those of members begin with a length whose first byte is far below that of a TLS handshake
/// record.
final class TlsDetector extends ByteToMessageDecoder {
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final Supplier<SslHandler> tls;
    private final boolean mayBePlain;
    private final Runnable whenPlain;

    TlsDetector(Supplier<SslHandler> tls, boolean mayBePlain, Runnable whenPlain) {
        this.tls = tls;
        this.mayBePlain = mayBePlain;
        this.whenPlain = whenPlain;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
            ctx.pipeline().replace(this, "tls", tls.get());
            return;
        }
        whenPlain.run();
        if (mayBePlain) {
            ctx.pipeline().remove(this);
        } else {
            in.skipBytes(in.readableBytes());
            var _ = ctx.close();
        }
    }
}
