// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Signs and verifies requests as RocketMQ's `AclClientRPCHook` does, with the secret of one user.
///
/// The signature is HMAC-SHA1 over the values of all other header fields, sorted by name, and the body. Immutable and
/// thread-safe: the keyed MAC is initialized once and cloned for each use.
public final class RequestSignature {
    /// The header field with the user's name.
    public static final String ACCESS_KEY = "AccessKey";

    private static final String SIGNATURE = "Signature";
    private static final String ALGORITHM = "HmacSHA1";
    /// Clients up to version 4.9.3 add this field after signing.
    private static final String ADDED_LATER = "_UNIQUE_KEY_QUERY";
    private static final int ADDED_LATER_UP_TO_VERSION = 399;

    private final Mac prepared;

    public RequestSignature(String secret) {
        try {
            prepared = Mac.getInstance(ALGORITHM);
            prepared.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must support " + ALGORITHM, e);
        }
    }

    /// Returns whether the request is signed with this secret. The comparison takes constant time.
    public boolean matches(Frame request) {
        var cursor = request.fields().cursor();
        if (!cursor.seekLast(SIGNATURE)) return false;
        return MessageDigest.isEqual(cursor.valueBytes(), of(request));
    }

    /// Returns whether the text is signed with this secret. A RocketMQ 5 gRPC client signs a text of its own choice
    /// rather than the request.
    public boolean matches(SignedText signed) {
        var expected = copy().doFinal(signed.text().getBytes(StandardCharsets.UTF_8));
        return MessageDigest.isEqual(
                HexFormat.of().withUpperCase().formatHex(expected).getBytes(StandardCharsets.US_ASCII),
                signed.signature().toUpperCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII));
    }

    /// Returns the request with the user's name and signature added.
    public Frame sign(Frame request, String user) {
        var named = request.withFields(
                Fields.builder().addAll(request.fields()).add(ACCESS_KEY, user).build());
        return named.withFields(Fields.builder()
                .addAll(named.fields())
                .add(SIGNATURE, new String(of(named), StandardCharsets.US_ASCII))
                .build());
    }

    /// Returns the fields without the user name and signature.
    static Fields unsigned(Fields signed) {
        var rest = Fields.builder();
        signed.forEach((name, value) -> {
            if (!name.equals(ACCESS_KEY) && !name.equals(SIGNATURE)) rest.add(name, value);
        });
        return rest.build();
    }

    /// Computes the request's signature, encoded in Base64.
    private byte[] of(Frame request) {
        var mac = copy();
        update(mac, request);
        mac.update(request.body().asByteBuffer());
        return Base64.getEncoder().encode(mac.doFinal());
    }

    /// Feeds all field values to the MAC in one call, because each call costs as much as hashing a value.
    private static void update(Mac mac, Frame request) {
        var fields = new SortedFields(request.fields());
        boolean isOld = request.version() <= ADDED_LATER_UP_TO_VERSION;
        var values = new byte[request.fields().bytes()];
        int length = 0;
        for (var field = fields.next(); field != null; field = fields.next()) {
            if (field.nameIs(SIGNATURE) || (isOld && field.nameIs(ADDED_LATER))) continue;
            System.arraycopy(field.block(), field.valueAt(), values, length, field.valueLength());
            length += field.valueLength();
        }
        mac.update(values, 0, length);
    }

    private Mac copy() {
        try {
            return (Mac) prepared.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the JDK's " + ALGORITHM + " must be cloneable", e);
        }
    }
}
