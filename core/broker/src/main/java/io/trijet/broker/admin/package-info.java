// SPDX-License-Identifier: Apache-2.0
/// Handlers for the queries of administration tools: status, replication, statistics, and messages by id or key.
/// Start with `AdminQueries` and `RuntimeInfo`. They only read; what changes topics,
/// groups or users has packages of its own.
@NullMarked
package io.trijet.broker.admin;

import org.jspecify.annotations.NullMarked;
