// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The list of a shard's kept files, in log order and without overlap, and their total sizes.
///
/// A file with a newer one in the middle of its range is listed twice, for the part before and the part after. Owned by
/// the shard's lane.
final class KeptFiles {
    private final ArrayList<KeptFile> files = new ArrayList<>();
    private long bytes;
    private long unarchivedBytes;
    private long archivedDataBytes;
    /// All files that end at or below this position are archived, or empty.
    private long archivedTo;

    boolean isEmpty() {
        return files.isEmpty();
    }

    int size() {
        return files.size();
    }

    KeptFile get(int index) {
        return files.get(index);
    }

    KeptFile getLast() {
        return files.getLast();
    }

    /// Returns the position at which the last file ends, or 0 if there is none.
    long end() {
        return isEmpty() ? 0 : getLast().to();
    }

    /// Returns the index of the first file that ends above `position`, or `size()` if there is none.
    int indexFrom(long position) {
        int low = 0;
        int high = files.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (files.get(middle).to() <= position) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    /// Returns the number of files that start below `position`.
    int countBelow(long position) {
        int index = indexFrom(position);
        return index < size() && get(index).from() < position ? index + 1 : index;
    }

    /// Returns the file whose range contains `position`.
    Optional<KeptFile> at(long position) {
        int index = indexFrom(position);
        return index < size() && get(index).from() <= position ? Optional.of(get(index)) : Optional.empty();
    }

    boolean contains(KeptFile file) {
        return at(file.from()).equals(Optional.of(file));
    }

    /// Returns the first `maxCount` files that end above `position`.
    List<KeptFile> from(long position, int maxCount) {
        int first = indexFrom(position);
        return List.copyOf(files.subList(first, Math.min(size(), first + maxCount)));
    }

    List<KeptFile> overlapping(long from, long to) {
        return from(from, Math.max(0, countBelow(to) - indexFrom(from)));
    }

    /// Returns the listed parts of the same file on disk.
    List<KeptFile> partsOf(KeptFile file) {
        return overlapping(file.shape().from(), file.shape().to()).stream()
                .filter(part -> part.sequence() == file.sequence())
                .toList();
    }

    /// Returns the oldest file whose records are stored locally.
    Optional<KeptFile> firstUnarchived() {
        for (int index = indexFrom(archivedTo); index < size(); index++) {
            if (!get(index).isArchived() && get(index).dataBytes() > 0) return Optional.of(get(index));
            archivedTo = get(index).to();
        }
        return Optional.empty();
    }

    void insert(KeptFile file) {
        if (partsOf(file).isEmpty()) count(file, 1);
        files.add(indexFrom(file.from()), file);
        if (!file.isArchived()) archivedTo = Math.min(archivedTo, file.from());
    }

    /// Removes a listed file. Returns false if another part of it is still listed.
    boolean remove(KeptFile file) {
        assert contains(file) : file.path() + " is not listed";
        files.remove(indexFrom(file.from()));
        if (!partsOf(file).isEmpty()) return false;
        count(file, -1);
        return true;
    }

    private void count(KeptFile file, int sign) {
        bytes += sign * file.bytes();
        if (file.isArchived()) archivedDataBytes += sign * file.dataBytes();
        else unarchivedBytes += sign * file.bytes();
    }

    /// Returns the size of all files on the local disk.
    long bytes() {
        return bytes;
    }

    long unarchivedBytes() {
        return unarchivedBytes;
    }

    long archivedDataBytes() {
        return archivedDataBytes;
    }
}
