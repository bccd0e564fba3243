// SPDX-License-Identifier: Apache-2.0
/// Exports the metric enums of all modules at `/metrics`. Imports no other package of this module, so all can count.
///
/// Start with `Meters`, through which all modules count. `ServerMetric` is this module's own enum;
/// `PrometheusText` writes the metrics, together with those that a scrape reads from the node's view (`ViewMetrics`).
@NullMarked
package io.trijet.server.metrics;

import org.jspecify.annotations.NullMarked;
