// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import io.trijet.consensus.VotingConfiguration;
import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import io.trijet.replication.wire.BigEndianReader;
import io.trijet.replication.wire.BigEndianWriter;
import io.trijet.replication.wire.DirectoryState;
import io.trijet.replication.wire.MalformedMemberMessageException;
import java.io.IOException;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Last reported states of the other members' data directories, on disk. Owned by the shard's lane.
///
/// Writes do not wait for an fsync: they survive a process crash, but a power failure may lose the last second. Nothing
/// is kept for members that have left.
///
/// The file `peers` holds the members numbered 0 to 8, `peers-1` the next nine, and so on; each file is created when
/// such a member exists.
///
/// ```
///  peers file:  count 1, (number 1, directory id (a name), run 8, run id 8, term 8, position 8) …, zeros
/// ```
public final class KnownDirectories {
    private static final String FILE = "peers";
    private static final int MAX = 9;
    private static final int VALUE_BYTES = 1 + MAX * (1 + DirectoryState.MAX_BYTES);
    private static final int SLOT_DISTANCE = 2048;

    private final Disk disk;
    private final Membership membership;
    private final SequencedMap<NodeId, DirectoryState> known = new TreeMap<>();
    private final SequencedMap<Integer, Part> parts = new TreeMap<>();

    /// One state file, which covers up to nine members, and whether it has unsaved changes.
    private static final class Part {
        final TwoSlotFile file;
        boolean isChanged;

        Part(TwoSlotFile file) {
            this.file = file;
        }
    }

    public KnownDirectories(Disk disk, Membership membership) throws IOException {
        this.disk = disk;
        this.membership = membership;
        for (int number = 0; number * MAX < VotingConfiguration.MAX_NUMBERS; number++)
            if (number == 0 || disk.exists(name(number))) read(open(number));
    }

    private static String name(int part) {
        return part == 0 ? FILE : FILE + "-" + part;
    }

    private Part open(int number) throws IOException {
        var part = new Part(new TwoSlotFile(disk, name(number), VALUE_BYTES, SLOT_DISTANCE));
        parts.put(number, part);
        return part;
    }

    private void read(Part part) throws IOException {
        if (part.file.initialValue().isEmpty()) return;
        try {
            var from = new BigEndianReader(part.file.initialValue().get());
            for (int left = from.getByte(); left > 0; left--) {
                var member = membership.member(from.getByte());
                var state = DirectoryState.read(from);
                if (member.isPresent()) known.put(member.get(), state);
            }
        } catch (MalformedMemberMessageException e) {
            throw new IOException("the peers file is damaged: " + e.getMessage(), e);
        }
    }

    public Optional<DirectoryState> of(NodeId member) {
        return Optional.ofNullable(known.get(member));
    }

    /// Records the directory state that a member has reported. Ignores a delayed report from an earlier process
    /// run.
    public void learn(NodeId member, DirectoryState reported) throws IOException {
        int number = membership.numberOf(member);
        var before = known.get(member);
        boolean isLate =
                before != null && before.directoryId().equals(reported.directoryId()) && reported.run() < before.run();
        if (number < 0 || isLate || reported.equals(before)) return;
        var part = parts.get(number / MAX);
        if (part == null && !disk.hasRoom(DiskPurpose.METADATA, 0)) return;
        known.put(member, reported);
        (part == null ? open(number / MAX) : part).isChanged = true;
    }

    /// Records that the member had everything below `position` on its disk, as implied by the safe end (high
    /// watermark) that it sent.
    public void reached(NodeId member, long position) throws IOException {
        var before = known.get(member);
        if (before == null || before.position() >= position) return;
        learn(member, before.at(position));
    }

    /// Writes changes, unless a write is in progress.
    public void save(Lane lane, Consumer<IOException> failed) throws IOException {
        for (var part : parts.entrySet())
            if (part.getValue().isChanged && part.getValue().file.isFree())
                save(part.getKey(), part.getValue(), lane, failed);
    }

    private void save(int number, Part part, Lane lane, Consumer<IOException> failed) throws IOException {
        part.isChanged = false;
        known.keySet().removeIf(other -> membership.numberOf(other) < 0);
        var own = known.entrySet().stream()
                .filter(entry -> membership.numberOf(entry.getKey()) / MAX == number)
                .toList();
        var to = new BigEndianWriter(VALUE_BYTES).putByte(own.size());
        for (var entry : own) {
            to.putByte(membership.numberOf(entry.getKey()));
            entry.getValue().write(to);
        }
        part.file.write(to.written(), lane, failed);
    }

    public void close() throws IOException {
        for (var part : parts.values()) part.file.close();
    }
}
