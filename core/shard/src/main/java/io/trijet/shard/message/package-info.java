// SPDX-License-Identifier: Apache-2.0
/// Messages as records of the log: `MessageWriter` gives each its queue offset and appends it,
/// `MessageFinder` finds it again. Which sends are valid is decided in the module `broker`.
@NullMarked
package io.trijet.shard.message;

import org.jspecify.annotations.NullMarked;
