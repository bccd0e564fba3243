// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.TreeMap;

/// A copy of a whole simulated disk at one moment: a backup, or a volume snapshot.
public final class DiskSnapshot {
    private final Map<String, byte[]> files = new TreeMap<>();
    private final Map<String, DiskSnapshot> subdirectories = new TreeMap<>();

    private DiskSnapshot() {}

    /// Captures the files that a process would see if it started now.
    public static DiskSnapshot of(SimulatedDisk disk) {
        var copy = new DiskSnapshot();
        for (var name : disk.names()) copy.files.put(name, disk.bytes(name));
        for (var name : disk.directories()) copy.subdirectories.put(name, of(disk.directory(name)));
        return copy;
    }

    /// Durably replaces the disk's content with this snapshot. No process may be using the disk.
    public void restoreTo(SimulatedDisk disk) throws IOException {
        for (var name : disk.names()) disk.delete(name);
        for (var file : files.entrySet()) disk.replace(file.getKey(), MemorySegment.ofArray(file.getValue()));
        disk.fsyncNames();
        for (var name : disk.directories())
            subdirectories.getOrDefault(name, new DiskSnapshot()).restoreTo(disk.directory(name));
    }
}
