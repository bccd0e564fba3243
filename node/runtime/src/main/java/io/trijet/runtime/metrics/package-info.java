// SPDX-License-Identifier: Apache-2.0
/// The metrics of sockets, TLS and the archive: `ServerMetric`. Imports no other package of this module, so all of them
/// can use it.
@NullMarked
package io.trijet.runtime.metrics;

import org.jspecify.annotations.NullMarked;
