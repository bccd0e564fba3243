// SPDX-License-Identifier: Apache-2.0
/// Messages as log records: `MessageWriter` assigns each its queue offset and appends it, and `MessageFinder` looks it
/// up. The `broker` module decides which sends are valid.
@NullMarked
package io.trijet.shard.message;

import org.jspecify.annotations.NullMarked;
