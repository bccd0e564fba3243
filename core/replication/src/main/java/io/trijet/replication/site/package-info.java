// SPDX-License-Identifier: Apache-2.0
/// A node's location and its speed relative to the others: zones, and slow nodes that yield leadership.
@NullMarked
package io.trijet.replication.site;

import org.jspecify.annotations.NullMarked;
