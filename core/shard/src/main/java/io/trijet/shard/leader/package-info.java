// SPDX-License-Identifier: Apache-2.0
/// The leadership of one shard. Elections belong to replication, not to this package.
@NullMarked
package io.trijet.shard.leader;

import org.jspecify.annotations.NullMarked;
