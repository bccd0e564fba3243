// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.name;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The scope of a replicated setting (Kafka: config resource): the cluster, one node, or one user, client, topic or
/// consumer group.
///
/// Written `cluster`, `node:n0`, `user:ann`, `client:10.0.0.1@1`, `topic:orders`, `group:billing`. The name `*` sets
/// the default for entities without a value of their own. `name` is empty for the cluster only.
public record SettingScope(Kind kind, String name) {
    /// The kinds of scope, in display order.
    public enum Kind {
        CLUSTER,
        NODE,
        USER,
        CLIENT,
        TOPIC,
        GROUP;

        public boolean hasQuotas() {
            return this != CLUSTER && this != NODE;
        }

        private String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The wildcard name, which sets the default for entities without a value of their own.
    public static final String ALL = "*";
    /// The maximum length of a name, equal to that of a client id.
    public static final int MAX_NAME_CHARS = 255;

    public static final SettingScope CLUSTER = new SettingScope(Kind.CLUSTER, "");
    /// The accepted forms, for error messages.
    public static final String FORMS = "cluster, "
            + Arrays.stream(Kind.values())
                    .filter(kind -> kind != Kind.CLUSTER)
                    .map(kind -> kind.text() + ":NAME")
                    .collect(Collectors.joining(", "));

    public static SettingScope ofNode(String node) {
        return new SettingScope(Kind.NODE, node);
    }

    /// Parses the text form of a scope. Returns empty if it is malformed.
    public static Optional<SettingScope> parse(String text) {
        if (text.equals(CLUSTER.toString())) return Optional.of(CLUSTER);
        int colon = text.indexOf(':');
        var name = text.substring(colon + 1);
        if (colon < 0 || !isName(name)) return Optional.empty();
        return Arrays.stream(Kind.values())
                .filter(kind -> kind != Kind.CLUSTER && kind.text().equals(text.substring(0, colon)))
                .filter(kind -> kind != Kind.NODE || !name.equals(ALL))
                .map(kind -> new SettingScope(kind, name))
                .findFirst();
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_NAME_CHARS
                && name.chars().allMatch(c -> c > ' ' && c != 127);
    }

    @Override
    public String toString() {
        return kind == Kind.CLUSTER ? kind.text() : kind.text() + ":" + name;
    }
}
