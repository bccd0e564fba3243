// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.replication.Fork;
import io.trijet.storage.DuplicatedValue;
import io.trijet.storage.TermStart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The last fork of each cause that began in this data directory, so that a leader logs it even after a crash. Owned
/// by the shard's lane. Earlier versions ignore the files.
///
/// ```
///  fork-CAUSE file:  term 8, position 8
/// ```
public final class ForkStore {

    private final Disk disk;
    private final Map<Fork.Cause, Fork> forks = new EnumMap<>(Fork.Cause.class);

    ForkStore(Disk disk) throws IOException {
        this.disk = disk;
        for (var cause : Fork.Cause.values())
            file(disk, cause)
                    .value()
                    .map(ByteBuffer::wrap)
                    .ifPresent(in -> forks.put(cause, new Fork(cause, in.getLong(), in.getLong())));
    }

    /// Returns the stored forks: the points where a lossy recovery or a restore began a new log history. `terms`
    /// are the terms in the log of this member, which has just become the leader.
    public List<Fork> all(List<TermStart> terms) {
        return forks.values().stream()
                .flatMap(fork -> fork.cause() == Fork.Cause.ROLLBACK ? placed(fork, terms).stream() : Stream.of(fork))
                .toList();
    }

    /// Returns the point at which the log forks because its new leader runs on an older copy of its data directory.
    /// That point is the start of the leader's term. Returns empty unless this is the first term since the
    /// rollback: with an earlier term in between, the current one discards nothing.
    private static Optional<Fork> placed(Fork rollback, List<TermStart> terms) {
        var since =
                terms.stream().filter(start -> start.term() >= rollback.term()).toList();
        if (since.size() != 1) return Optional.empty();
        return Optional.of(
                new Fork(rollback.cause(), rollback.term(), since.getFirst().position()));
    }

    /// Records a point at which a new log history begins. Durable on return, unless the disk is full: the write is
    /// then skipped, so that a leader promotion does not fail.
    public void add(Fork fork) throws IOException {
        forks.put(fork.cause(), fork);
        if (disk.hasRoom(DiskPurpose.METADATA, 0)) write(disk, fork);
    }

    /// Records the start of a new log history in the directory of a member that is not running. Durable on return.
    public static void write(Disk disk, Fork fork) throws IOException {
        var value = ByteBuffer.allocate(2 * Long.BYTES).putLong(fork.term()).putLong(fork.position());
        file(disk, fork.cause()).write(value.array());
    }

    private static DuplicatedValue file(Disk disk, Fork.Cause cause) throws IOException {
        return DuplicatedValue.open(disk, "fork-" + cause.name().toLowerCase(Locale.ROOT));
    }
}
