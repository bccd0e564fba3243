// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Disk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// Empty files that name the consume queue files with damaged entries, until the next startup has repaired or dropped
/// them. Older versions ignore them.
record DamageMarkers(Disk disk) {
    private static final String SUFFIX = ".damaged";

    void add(RunFile run) throws IOException {
        disk.replace(run.name() + SUFFIX, MemorySegment.ofArray(new byte[0]));
    }

    /// Returns the names of the marked files, oldest first.
    List<String> names() throws IOException {
        return disk.names().stream()
                .filter(name -> name.endsWith(SUFFIX))
                .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                .toList();
    }

    void remove(String name) throws IOException {
        disk.delete(name + SUFFIX);
    }
}
