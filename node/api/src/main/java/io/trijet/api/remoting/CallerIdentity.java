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
    /// Nobody, in plain text.
    public static final CallerIdentity ANONYMOUS = new CallerIdentity(Optional.empty(), Optional.empty(), "");

    private record Signer(String user, RequestSignature signature) {}

    private final Optional<Signer> signer;
    private final Optional<SSLContext> tls;
    private final String tlsHint;

    /// Without `tls` the connection is plain text; `tlsHint` says how to have one in TLS.
    public CallerIdentity(Optional<Credentials> user, Optional<SSLContext> tls, String tlsHint) {
        signer = user.map(known -> new Signer(known.user(), new RequestSignature(known.secret())));
        this.tls = tls;
        this.tlsHint = tlsHint;
    }

    /// What may be wrong when the other side closes the connection; empty if nothing is known.
    String suspicion() {
        return tls.isPresent() || tlsHint.isEmpty() ? "" : "; if it requires TLS, " + tlsHint;
    }

    Frame sign(Frame request) {
        return signer.isEmpty()
                ? request
                : signer.get().signature().sign(request, signer.get().user());
    }

    /// The connected socket as it is, or in TLS with `host` checked.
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
