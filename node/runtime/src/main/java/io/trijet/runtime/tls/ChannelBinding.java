// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLKeyException;

/// Bytes known only to the two ends of one TLS connection (RFC 9266). A man in the middle has two connections with
/// different bindings, so it cannot relay a proof that contains them.
public final class ChannelBinding {
    private static final String LABEL = "EXPORTER-Channel-Binding";
    private static final int BYTES = 32;

    private ChannelBinding() {}

    /// Returns the channel's binding, or an empty array for a plaintext connection. Must be called only after data
    /// has been received from the peer.
    public static byte[] of(Channel channel) {
        var tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) return new byte[0];
        if (!(tls.engine().getSession() instanceof ExtendedSSLSession session))
            throw new IllegalStateException("the platform's TLS cannot export keying material");
        try {
            return session.exportKeyingMaterialData(LABEL, new byte[0], BYTES);
        } catch (SSLKeyException e) {
            throw new IllegalStateException("TLS 1.3 always has keying material", e);
        }
    }
}
