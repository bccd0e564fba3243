// SPDX-License-Identifier: Apache-2.0
/// Decides which kept messages are in the archive only. Start with `Archiver`; `storage.kept.KeptArchive` reads them.
@NullMarked
package io.trijet.shard.archive;

import org.jspecify.annotations.NullMarked;
