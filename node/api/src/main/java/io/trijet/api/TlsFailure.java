// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.util.Locale;
import javax.net.ssl.SSLException;

/// A failed TLS handshake with a server that is reachable.
public final class TlsFailure extends SSLException {
    private static final long serialVersionUID = 1;

    private final String remedy;

    TlsFailure(String url, SSLException cause) {
        super("TLS connection to " + url + " failed: " + cause.getMessage(), cause);
        remedy = remedy(cause);
    }

    /// Returns advice on how to fix the failure.
    public String remedy() {
        return remedy;
    }

    /// Chooses the advice by the exception's text, because the JDK distinguishes these cases only in its messages.
    private static String remedy(SSLException cause) {
        var text = new StringBuilder();
        for (Throwable each = cause; each != null; each = each.getCause())
            text.append(each).append(' ');
        var messages = text.toString().toLowerCase(Locale.ROOT);
        if (messages.contains("subject alternative") || messages.contains("no name matching"))
            return "use a host name or address that is in its certificate ('trijet"
                    + " cert show' lists them), or issue it a new certificate";
        if (messages.contains("certificate_required") || messages.contains("bad_certificate"))
            return "it requires a client certificate: set TRIJET_TLS_CERTIFICATE and TRIJET_TLS_KEY";
        if (messages.contains("unrecognized ssl message")) return "it does not use TLS: use an http:// URL";
        if (messages.contains("certificateexpired")) return "its certificate has expired: replace the file";
        return "set TRIJET_TLS_TRUST=FILE to the CA certificate that issued the nodes' certificates";
    }
}
