// SPDX-License-Identifier: Apache-2.0
/// Kept messages: the messages of topics with a longer retention than the log.
///
/// Start with `MessageKeeper`, which copies them before retention deletes their part of the log. `KeptMessages` holds
/// the files and finds messages in them, transparently for the readers of `CommitLog` and `ConsumeQueues`.
@NullMarked
package io.trijet.storage.kept;

import org.jspecify.annotations.NullMarked;
