// SPDX-License-Identifier: Apache-2.0
/// Forced recovery: which generation a member belongs to, what the members tell each other of that, and the survey that
/// comes before a recovery.
@NullMarked
package io.trijet.replication.generation;

import org.jspecify.annotations.NullMarked;
