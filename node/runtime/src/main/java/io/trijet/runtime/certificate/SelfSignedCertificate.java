// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.certificate;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/// A self-signed certificate and its key, for clients that require TLS and accept any certificate.
///
/// Generated in memory within milliseconds, while a client waits. The Java runtime can read certificates but not write
/// them, so this class encodes RFC 5280's structure in DER.
public record SelfSignedCertificate(PrivateKey key, X509Certificate certificate) {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int OBJECT_ID = 0x06;
    private static final int UTF8_STRING = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int VERSION = 0xa0;
    private static final int EXTENSIONS = 0xa3;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;

    private static final int LONG_FORM = 0x80;
    private static final byte[] VERSION_3 = {2};
    private static final byte[] NO_UNUSED_BITS = {0};
    /// The DER encoding of OID 1.2.840.10045.4.3.2.
    private static final byte[] ECDSA_WITH_SHA256 = {0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 4, 3, 2};
    /// The DER encoding of OID 2.5.4.3.
    private static final byte[] COMMON_NAME = {0x55, 4, 3};
    /// The DER encoding of OID 2.5.29.17.
    private static final byte[] ALTERNATIVE_NAMES = {0x55, 0x1d, 0x11};

    /// The first year that is encoded with four digits (`GeneralizedTime`) instead of two (`UTCTime`).
    private static final String YEAR_2050 = "2050";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    /// Generates a certificate for the given host names and addresses, valid for the given duration. It is
    /// backdated by one day to allow for clock skew.
    public static SelfSignedCertificate of(String name, List<String> hosts, Instant now, Duration validity)
            throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        var keys = generator.generateKeyPair();
        var algorithm = der(SEQUENCE, der(OBJECT_ID, ECDSA_WITH_SHA256));
        var subject = der(SEQUENCE, der(SET, der(SEQUENCE, der(OBJECT_ID, COMMON_NAME), der(UTF8_STRING, utf8(name)))));
        var begin = now.minus(Duration.ofDays(1));
        var content = der(
                SEQUENCE,
                der(VERSION, der(INTEGER, VERSION_3)),
                der(INTEGER, BigInteger.valueOf(now.toEpochMilli()).toByteArray()),
                algorithm,
                subject,
                der(SEQUENCE, time(begin), time(now.plus(validity))),
                subject,
                keys.getPublic().getEncoded(),
                der(EXTENSIONS, der(SEQUENCE, alternativeNames(hosts))));
        var signing = Signature.getInstance("SHA256withECDSA");
        signing.initSign(keys.getPrivate());
        signing.update(content);
        var whole = der(SEQUENCE, content, algorithm, der(BIT_STRING, NO_UNUSED_BITS, signing.sign()));
        var read = CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(whole));
        return new SelfSignedCertificate(keys.getPrivate(), (X509Certificate) read);
    }

    private static byte[] alternativeNames(List<String> hosts) {
        var names = hosts.stream().distinct().map(SelfSignedCertificate::named).toArray(byte[][]::new);
        return der(SEQUENCE, der(OBJECT_ID, ALTERNATIVE_NAMES), der(OCTET_STRING, der(SEQUENCE, names)));
    }

    private static byte[] named(String host) {
        boolean isAddress = host.contains(":") || host.matches("[0-9.]+");
        return isAddress
                ? der(IP_ADDRESS, InetAddress.ofLiteral(host).getAddress())
                : der(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] time(Instant instant) {
        var text = TIME.format(instant);
        boolean isShort = text.compareTo(YEAR_2050) < 0;
        return isShort ? der(UTC_TIME, utf8(text.substring(2))) : der(GENERALIZED_TIME, utf8(text));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Encodes a DER element: the tag, the total length of the parts, and the parts.
    private static byte[] der(int tag, byte[]... parts) {
        int length = 0;
        for (var part : parts) length += part.length;
        var whole = new ByteArrayOutputStream();
        whole.write(tag);
        if (length < LONG_FORM) whole.write(length);
        else {
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + Byte.SIZE - 1) / Byte.SIZE;
            whole.write(LONG_FORM | bytes);
            for (int i = bytes - 1; i >= 0; i--) whole.write(length >> (i * Byte.SIZE));
        }
        for (var part : parts) whole.writeBytes(part);
        return whole.toByteArray();
    }
}
