// SPDX-License-Identifier: Apache-2.0
/// Moves kept messages from local disks to the archive. Start with `Archiver`; `storage.kept.KeptArchive` reads them.
@NullMarked
package io.trijet.shard.archive;

import org.jspecify.annotations.NullMarked;
