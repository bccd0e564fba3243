// SPDX-License-Identifier: Apache-2.0
/// Messages of topics that are kept longer than the log.
///
/// Start with `MessageKeeper`, which copies them before retention deletes their part of the log. `KeptMessages` has
/// the files and finds messages in them, for `CommitLog` and `ConsumeQueues`, whose readers do not notice.
@NullMarked
package io.trijet.storage.kept;

import org.jspecify.annotations.NullMarked;
