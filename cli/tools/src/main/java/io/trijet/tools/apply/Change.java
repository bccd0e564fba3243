// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import java.util.List;
import java.util.stream.Collectors;

/// One difference between the files and the cluster, for display and for JSON output. `brokers` are those that have the
/// difference; empty if all do.
public record Change(Kind kind, String what, String name, List<Detail> settings, List<String> brokers) {
    /// Whether the resource is created, changed or deleted.
    public enum Kind {
        MAKE("+"),
        CHANGE("~"),
        DELETE("-");

        private final String sign;

        Kind(String sign) {
            this.sign = sign;
        }
    }

    /// The change of one setting. `before` is empty if the setting had no value, and both values are empty for a
    /// secret. For a policy, each value is the text of the whole policy.
    public record Detail(String setting, String before, String after) {
        @Override
        public String toString() {
            var value = before.isEmpty() ? after : before + " -> " + (after.isEmpty() ? "the usual" : after);
            return (setting + " " + value).strip();
        }
    }

    public Change {
        settings = List.copyOf(settings);
        brokers = List.copyOf(brokers);
    }

    static Change of(Kind kind, String what, String name, List<Detail> settings) {
        return new Change(kind, what, name, settings, List.of());
    }

    @Override
    public String toString() {
        var where = brokers.isEmpty() ? "" : " on " + String.join(", ", brokers);
        var details = settings.stream().map(Detail::toString).collect(Collectors.joining(", "));
        return kind.sign + " " + what + " " + name + where + (details.isEmpty() ? "" : ": " + details);
    }
}
