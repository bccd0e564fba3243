// SPDX-License-Identifier: Apache-2.0
/// Keeps the event loops from waiting for the disk, as `CachedReads` requires.
///
/// Start with `ColdReads`, which aborts a read if `CacheProbe` does not find it in the page cache. `ReadThreads` then
/// loads it, in the order that `LoadQueue` decides. `CleanupThread` deletes and closes large files.
@NullMarked
package io.trijet.runtime.pagecache;

import org.jspecify.annotations.NullMarked;
