// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.certificate;

import io.trijet.api.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `trijet cert show`: prints the contents and the validity period of certificates.
@Command(
        name = "show",
        mixinStandardHelpOptions = true,
        description = "Shows the certificates in a PEM file. Exit code 1: one of them is not currently valid.")
final class CertShowCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "A PEM file with certificates.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
        var now = Instant.now();
        boolean areValid = true;
        for (var certificate : PemFile.read(file).certificates()) {
            System.out.println(text(certificate, now));
            areValid &= isValid(certificate, now);
        }
        return areValid ? 0 : 1;
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && now.isBefore(certificate.getNotAfter().toInstant());
    }

    private static String text(X509Certificate certificate, Instant now) {
        var ends = certificate.getNotAfter().toInstant();
        var left = Duration.between(now, ends).toDays();
        return "subject  " + certificate.getSubjectX500Principal()
                + "\nissuer   " + certificate.getIssuerX500Principal()
                + "\nhosts    " + hosts(certificate)
                + "\nvalid    " + certificate.getNotBefore().toInstant() + " to " + ends
                + (isValid(certificate, now) ? " (" + left + " days left)" : " (NOT VALID NOW)") + "\n";
    }

    private static String hosts(X509Certificate certificate) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            if (names == null) return "-";
            return names.stream().map(name -> String.valueOf(name.get(1))).collect(Collectors.joining(", "));
        } catch (CertificateParsingException e) {
            return "cannot be read: " + e.getMessage();
        }
    }
}
