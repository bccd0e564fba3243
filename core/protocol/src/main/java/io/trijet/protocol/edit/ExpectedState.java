// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The state on which an operator's decision was based: a digest for each resource, keyed by `Edit.resource`.
///
/// A digest covers all values of the resource on all broker names, because a warning may depend on values that an edit
/// does not name. For an existing topic it also covers the broker names that will have it. An edit whose resource has
/// no digest is unconditional.
public record ExpectedState(SortedMap<String, String> digests) {
    public static final ExpectedState ANY = new ExpectedState(new TreeMap<>());

    private static final int DIGEST_BYTES = 16;

    public ExpectedState {
        digests = Collections.unmodifiableSortedMap(new TreeMap<>(digests));
    }

    /// Returns the expectation that each resource is still in the `before` state of its difference.
    public static ExpectedState of(List<? extends Difference> differences) {
        var digests = new TreeMap<String, String>();
        for (var difference : differences) digests.put(difference.resource(), digest(difference));
        return new ExpectedState(digests);
    }

    /// Returns true if the difference's `before` state is the one expected for its resource, or if the resource has
    /// no expected state.
    public boolean matches(Difference difference) {
        var expected = digests.get(difference.resource());
        return expected == null || expected.equals(digest(difference));
    }

    private static String digest(Difference difference) {
        var covered = JsonObject.builder().put("before", PreviewJson.before(difference));
        if (difference instanceof Difference.OfTopic && !difference.before().isEmpty())
            covered.put("brokers", JsonValue.Array.ofTexts(difference.after().keySet()));
        try {
            var bytes = Json.write(covered.build()).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
