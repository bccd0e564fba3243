// SPDX-License-Identifier: Apache-2.0
/// Where a node stands, and how fast it is beside the others: zones, and slow nodes that give up their leads.
@NullMarked
package io.trijet.replication.site;

import org.jspecify.annotations.NullMarked;
