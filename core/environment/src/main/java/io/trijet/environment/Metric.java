// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// A metric: its name, kind, unit and meaning. Each module lists its metrics in one enum.
public interface Metric {
    /// The constant's name, from the enum.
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

    /// Kind, unit and meaning of a metric. `meaning` is one sentence for people, shown to scrapers.
    record Definition(Kind kind, Unit unit, String meaning) {}

    /// The kind decides which method of `Meter` records the metric: `add`, `set` or `observe`.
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
