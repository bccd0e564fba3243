// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.util.Locale;
import javax.net.ssl.SSLException;

/// Failure to encrypt a connection to a server that does answer.
public final class TlsFailure extends SSLException {
    private static final long serialVersionUID = 1;

    private final String remedy;

    TlsFailure(String url, SSLException cause) {
        super("no encrypted connection to " + url + ": " + cause.getMessage(), cause);
        remedy = remedy(cause);
    }

    /// What to do.
    public String remedy() {
        return remedy;
    }

    /// The runtime tells these cases apart by its sentences only.
    private static String remedy(SSLException cause) {
        var text = new StringBuilder();
        for (Throwable each = cause; each != null; each = each.getCause())
            text.append(each).append(' ');
        var said = text.toString().toLowerCase(Locale.ROOT);
        if (said.contains("subject alternative") || said.contains("no name matching"))
            return "use a host or address that its certificate has ('trijet cert show' lists them), or give it another";
        if (said.contains("certificate_required") || said.contains("bad_certificate"))
            return "it wants a certificate: TRIJET_TLS_CERTIFICATE and TRIJET_TLS_KEY name one with its key";
        if (said.contains("unrecognized ssl message")) return "it speaks plain text: name it with http://";
        if (said.contains("certificateexpired")) return "its certificate has expired: replace the file";
        return "TRIJET_TLS_TRUST=FILE names the certificate of who issued the nodes' ones";
    }
}
