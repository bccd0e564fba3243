// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// A metric: its name, kind, unit and meaning. Each module lists its metrics in one enum.
public interface Metric {
    /// Returns the name of the enum constant.
    String name();

    Definition definition();

    default Kind kind() {
        return definition().kind;
    }

    default Unit unit() {
        return definition().unit;
    }

    default String meaning() {
        return definition().meaning;
    }

    /// The kind, unit and meaning of a metric. `meaning` is the one-sentence help text exposed to scrapers.
    record Definition(Kind kind, Unit unit, String meaning) {}

    /// The type of a metric, which determines the `Meter` method that records it: `add`, `set` or `observe`.
    enum Kind {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }

    /// The unit of a metric, which also decides how it is written for scrapers.
    enum Unit {
        COUNT,
        BYTES,
        NANOS
    }
}
