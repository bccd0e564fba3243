// SPDX-License-Identifier: Apache-2.0
/// Exports the metric enums of all modules at `/metrics`.
///
/// Start with `Meters`, through which all modules record metrics. `PrometheusText` writes the metrics, together with
/// those that a scrape reads from the node's view (`ViewMetrics`).
@NullMarked
package io.trijet.entrance.metrics;

import org.jspecify.annotations.NullMarked;
