// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Decides from the dates of a certificate whether an operator has to act. Pure.
///
/// The warning begins 30 days before expiry or, for short-lived certificates, when a quarter of their lifetime is left,
/// so a certificate that is renewed in time never warns.
final class ExpiryRule {
    private static final Duration EARLIEST = Duration.ofDays(30);
    private static final int PART = 4;

    private ExpiryRule() {}

    /// Returns the time at which the expiry warning starts.
    static Instant renewal(X509Certificate certificate) {
        var ends = certificate.getNotAfter().toInstant();
        var early =
                Duration.between(certificate.getNotBefore().toInstant(), ends).dividedBy(PART);
        return ends.minus(early.compareTo(EARLIEST) < 0 ? early : EARLIEST);
    }

    static Optional<String> warning(X509Certificate certificate, Instant now) {
        var begins = certificate.getNotBefore().toInstant();
        var ends = certificate.getNotAfter().toInstant();
        if (!now.isBefore(ends))
            return Optional.of("the TLS certificate expired at " + ends
                    + ": clients that verify it cannot connect. Replace its file; no restart is needed");
        if (now.isBefore(begins))
            return Optional.of(
                    "the TLS certificate is not valid before " + begins + ": is this machine's clock correct?");
        if (now.isBefore(renewal(certificate))) return Optional.empty();
        return Optional.of("the TLS certificate expires at " + ends + ": replace its file; no restart is needed");
    }
}
