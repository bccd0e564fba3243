// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Checks the kept files of a stopped node or of a backup without modifying them. Blocking.
public final class KeptInspection {
    private KeptInspection() {}

    /// The result of a check. `damage` has one sentence for each file that is damaged or missing, oldest first.
    public record Report(int fileCount, List<String> damage) {
        public Report {
            damage = List.copyOf(damage);
        }
    }

    /// Verifies the shard's files with the given sequence numbers by reading every byte. For a file whose records
    /// are archived, only the header, the trailer and one copy of the queue table are checked.
    public static Report verify(Disk shard, List<Long> numbers) throws IOException {
        var damage = new ArrayList<String>();
        for (long number : numbers) {
            try {
                check(shard, number);
            } catch (KeptBackup.DamagedFileException e) {
                damage.add(String.valueOf(e.getMessage()));
            }
        }
        return new Report(numbers.size(), damage);
    }

    private static void check(Disk shard, long number) throws IOException {
        var name = KeptFile.name(number);
        if (!shard.hasDirectory(KeptBackup.DIRECTORY)) throw new KeptBackup.DamagedFileException(name, "is missing");
        var disk = shard.directory(KeptBackup.DIRECTORY);
        if (!KeptBackup.isSound(disk, KeptBackup.file(disk, number)))
            throw new KeptBackup.DamagedFileException(name, "is damaged");
    }
}
