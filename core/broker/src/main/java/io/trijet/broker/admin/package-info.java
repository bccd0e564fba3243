// SPDX-License-Identifier: Apache-2.0
/// Handlers for the queries of administration tools: status, replication, statistics, and messages by id or key. Start
/// with `AdminQueries` and `RuntimeInfo`. They only read; the handlers that change topics, groups or users are in the
/// `controller` module.
@NullMarked
package io.trijet.broker.admin;

import org.jspecify.annotations.NullMarked;
