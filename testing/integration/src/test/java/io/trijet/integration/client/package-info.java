// SPDX-License-Identifier: Apache-2.0
/// The official RocketMQ client, unmodified and with default settings, against real node processes.
/// Start with `Clients` and `SendingTest`. Most tests share one cluster (`cluster.SharedCluster`),
/// so they break none of its nodes.
@NullMarked
package io.trijet.integration.client;

import org.jspecify.annotations.NullMarked;
