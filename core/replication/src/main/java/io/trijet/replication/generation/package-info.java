// SPDX-License-Identifier: Apache-2.0
/// Forced recovery: which generation a member belongs to, how members exchange that information, and the survey that
/// precedes a recovery.
@NullMarked
package io.trijet.replication.generation;

import org.jspecify.annotations.NullMarked;
