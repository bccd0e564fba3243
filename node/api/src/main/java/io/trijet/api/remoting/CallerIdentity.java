// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.remoting;

import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.access.Credentials;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// The identity that a program presents to brokers and name servers: its user, if any, and whether it uses TLS.
public final class CallerIdentity {
    /// The identity without a user and without TLS.
    public static final CallerIdentity ANONYMOUS = new CallerIdentity(Optional.empty(), Optional.empty(), "");

    private record Signer(String user, RequestSignature signature) {}

    private final Optional<Signer> signer;
    private final Optional<SSLContext> tls;
    private final String tlsHint;

    /// Creates an identity. Without `tls`, connections are plaintext; `tlsHint` tells the user how to enable TLS.
    public CallerIdentity(Optional<Credentials> user, Optional<SSLContext> tls, String tlsHint) {
        signer = user.map(known -> new Signer(known.user(), new RequestSignature(known.secret())));
        this.tls = tls;
        this.tlsHint = tlsHint;
    }

    /// Returns a hint to append to the error when the server closes the connection; empty if there is none.
    String disconnectHint() {
        return tls.isPresent() || tlsHint.isEmpty() ? "" : "; if it requires TLS, " + tlsHint;
    }

    Frame sign(Frame request) {
        return signer.isEmpty()
                ? request
                : signer.get().signature().sign(request, signer.get().user());
    }

    /// Wraps a connected socket in TLS and verifies `host`. Returns the socket unchanged if TLS is not configured.
    Socket secure(Socket socket, String host, int port) throws IOException {
        if (tls.isEmpty()) return socket;
        var secured = (SSLSocket) tls.get().getSocketFactory().createSocket(socket, host, port, true);
        var parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
    }
}
