// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.kept.ArchivedFile;

/// A shard's contents in the archive: the `files` that it reads from there, keyed by end position, and the `released`
/// objects that it no longer needs, or does not need yet, with their release time. Immutable.
///
/// Only a released object is ever deleted, so this table is the proof that an object may be deleted.
record ArchiveTable(SizedMap<Long, ArchivedFile> files, SizedMap<String, Long> released) {
    static final ArchiveTable EMPTY = new ArchiveTable(StateSizes.FILES.empty(), StateSizes.RELEASED.empty());

    long bytes() {
        return files.bytes() + released.bytes();
    }

    ArchiveTable after(StateChange.FileArchived change) {
        var file = change.file();
        var left = files;
        if (!left.isEmpty() && file.to() <= left.map().lastKey()) return this;
        while (!left.isEmpty()
                && left.map().tailMap(left.map().lastKey()).values().stream().allMatch(file::covers))
            left = left.without(left.map().lastKey());
        return new ArchiveTable(left.with(file.to(), file), released.without(file.object()));
    }

    ArchiveTable after(StateChange.FilesDropped change) {
        var left = files;
        for (long end : change.ends()) left = left.without(end);
        return new ArchiveTable(left, released);
    }

    ArchiveTable after(StateChange.ObjectsReleased change) {
        var all = released;
        for (var object : change.objects()) all = all.with(object, change.millis());
        return new ArchiveTable(files, all);
    }

    ArchiveTable after(StateChange.ObjectsForgotten change) {
        var left = released;
        for (var object : change.objects()) left = left.without(object);
        return new ArchiveTable(files, left);
    }
}
