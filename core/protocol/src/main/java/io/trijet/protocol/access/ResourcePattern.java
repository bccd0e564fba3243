// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The resources to which a policy applies: `Topic:orders`, `Topic:orders*`, `Topic:*`, or `*` for all.
///
/// `type` is null for `*`. A policy with a more specific pattern takes precedence.
public record ResourcePattern(Resource.@Nullable Type type, Match match, String name)
        implements Comparable<ResourcePattern> {
    /// Kind of match between a pattern and a resource's name, the narrowest first.
    public enum Match {
        LITERAL,
        PREFIX,
        ANY
    }

    private static final String ANY = "*";

    /// Parses a pattern such as `Topic:orders*`. Returns empty if it is malformed.
    public static Optional<ResourcePattern> of(String text) {
        var key = text.strip();
        if (key.equals(ANY)) return Optional.of(new ResourcePattern(null, Match.ANY, ""));
        int colon = key.indexOf(':');
        for (var type : Resource.Type.values()) {
            if (colon < 0 || !type.text().equalsIgnoreCase(key.substring(0, colon))) continue;
            return named(type, key.substring(colon + 1));
        }
        return Optional.empty();
    }

    private static Optional<ResourcePattern> named(Resource.Type type, String name) {
        if (name.equals(ANY)) return Optional.of(new ResourcePattern(type, Match.ANY, ""));
        boolean isPrefix = name.endsWith(ANY);
        var rest = isPrefix ? name.substring(0, name.length() - 1) : name;
        if (rest.isBlank() || rest.contains(ANY)) return Optional.empty();
        return Optional.of(new ResourcePattern(type, isPrefix ? Match.PREFIX : Match.LITERAL, rest));
    }

    public boolean matches(Resource resource) {
        if (type == null) return true;
        if (type != resource.type()) return false;
        return switch (match) {
            case LITERAL -> name.equals(resource.name());
            case PREFIX -> resource.name().startsWith(name);
            case ANY -> true;
        };
    }

    /// Sorts the more specific pattern first: typed before untyped, literal before prefix, and longer before
    /// shorter.
    @Override
    public int compareTo(ResourcePattern other) {
        int byType = Boolean.compare(type == null, other.type == null);
        if (byType != 0) return byType;
        int byMatch = match.compareTo(other.match);
        return byMatch != 0 ? byMatch : Integer.compare(other.name.length(), name.length());
    }

    @Override
    public String toString() {
        if (type == null) return ANY;
        return type.text() + ":" + name + (match == Match.LITERAL ? "" : ANY);
    }
}
