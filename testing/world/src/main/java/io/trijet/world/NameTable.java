// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The file names of one simulated directory in two versions: as processes see them and as they are on the medium. Each
/// change that was not fsynced independently survives a power cut or is lost.
final class NameTable {
    private final TreeMap<String, FileImage> visible = new TreeMap<>();
    private final TreeMap<String, FileImage> durable = new TreeMap<>();
    private final Deque<Change> unsynced = new ArrayDeque<>();
    /// The number of names of each file. After a power cut, a renamed file may have more than one.
    private final Map<FileImage, Integer> nameCounts = new HashMap<>();

    private long persistedChanges;

    /// The total sectors of all visible files, cached because every write needs it.
    private long allocatedSectors;

    private sealed interface Change {
        record Put(String name, FileImage file) implements Change {}

        record Move(String from, String to, FileImage file) implements Change {}

        record Drop(String name) implements Change {}
    }

    List<String> names() {
        return List.copyOf(visible.keySet());
    }

    Collection<FileImage> files() {
        return visible.values();
    }

    long allocatedSectors() {
        return allocatedSectors;
    }

    private void show(String name, FileImage file) {
        hide(name);
        visible.put(name, file);
        allocatedSectors += file.allocatedSectors();
        nameCounts.merge(file, 1, Integer::sum);
        file.whenResized(added -> allocatedSectors += (long) added * nameCounts.getOrDefault(file, 0));
    }

    private void hide(String name) {
        var file = visible.remove(name);
        if (file == null) return;
        allocatedSectors -= file.allocatedSectors();
        if (nameCounts.merge(file, -1, Integer::sum) == 0) nameCounts.remove(file);
    }

    /// Returns all distinct files that could exist after a power cut.
    Collection<FileImage> allFiles() {
        Set<FileImage> all = new LinkedHashSet<>(visible.values());
        all.addAll(durable.values());
        for (var change : unsynced) {
            if (change instanceof Change.Put put) all.add(put.file);
        }
        return all;
    }

    Optional<FileImage> file(String name) {
        return Optional.ofNullable(visible.get(name));
    }

    Optional<FileImage> durableFile(String name) {
        return Optional.ofNullable(durable.get(name));
    }

    void put(String name, FileImage file) {
        show(name, file);
        unsynced.add(new Change.Put(name, file));
    }

    void move(String from, String to) {
        var file = visible.get(from);
        if (file == null) throw new IllegalArgumentException("no file " + from);
        hide(from);
        show(to, file);
        unsynced.add(new Change.Move(from, to, file));
    }

    void drop(String name) {
        hide(name);
        unsynced.add(new Change.Drop(name));
    }

    /// Returns the number of directory changes so far.
    long changes() {
        return persistedChanges + unsynced.size();
    }

    /// Makes the given number of changes durable, counted from the first, in order.
    void fsync(long changes) {
        for (; persistedChanges < changes; persistedChanges++) apply(unsynced.removeFirst());
    }

    /// Simulates a power cut, and returns the number of lost changes.
    int losePower(RandomGenerator random, double survival, boolean keepsOnlyDeletions) {
        int lost = 0;
        for (var change : unsynced) {
            if (keepsOnlyDeletions ? change instanceof Change.Drop : random.nextDouble() < survival) apply(change);
            else lost++;
        }
        persistedChanges = changes();
        unsynced.clear();
        names().forEach(this::hide);
        durable.forEach(this::show);
        return lost;
    }

    private void apply(Change change) {
        switch (change) {
            case Change.Put(var name, var file) -> durable.put(name, file);
            case Change.Drop(var name) -> durable.remove(name);
            case Change.Move(var from, var to, var file) -> {
                durable.remove(from);
                durable.put(to, file);
            }
        }
    }
}
