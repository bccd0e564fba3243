// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.ObjectStorage;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import io.trijet.storage.kept.KeptArchive;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.world.SimulatedArchive;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// A replica whose kept messages go to an archive, and the list of files there, which the broker's state has.
final class ArchiveFixture implements KeptArchive.Listener {
    private static final long FETCH_NANOS = Duration.ofMinutes(2).toNanos();

    final KeptFixture replica;
    final SimulatedArchive storage;
    final NavigableMap<Long, ArchivedFile> archived = new TreeMap<>();
    final Set<QueueKey> readable = new TreeSet<>();
    KeptArchive archive;
    Consumer<IOException> whenFailed = why -> {
        throw new AssertionError(why);
    };

    ArchiveFixture(long seed) throws IOException {
        replica = new KeptFixture(seed);
        storage = new SimulatedArchive(replica.fixture.world);
        archive = archive();
    }

    /// Another replica, in a world of its own, whose archive has the objects that the one of `leader` has now.
    ArchiveFixture(KeptFixture replica, ArchiveFixture leader) {
        this.replica = replica;
        storage = leader.storage.copyIn(replica.fixture.world);
        archive = archive();
    }

    private KeptArchive archive() {
        return new KeptArchive(
                replica.fixture.context(),
                Optional.of(storage),
                replica.log,
                replica.kept,
                LogFixture.SEGMENT_BYTES,
                this);
    }

    @Override
    public void moved(Set<String> topics) {
        replica.queues.olderChanged(topics);
    }

    @Override
    public void readable(QueueKey queue) {
        readable.add(queue);
    }

    @Override
    public void failed(IOException why) {
        whenFailed.accept(why);
    }

    /// The next process opens what the last one left.
    void restart() throws IOException {
        replica.fixture.powerCut();
        replica.open();
        archive = archive();
        replica.fixture.on(() -> archive.setFiles(new TreeMap<>(archived)));
    }

    /// Stores the next file, if one is due, and says so. The replica does not act on it yet.
    boolean store(long maxBytes) throws IOException {
        var stored = new ArrayList<Long>();
        var uploads = new ArrayList<KeptArchive.Upload>();
        long end = archived.isEmpty() ? 0 : archived.lastKey();
        replica.fixture.on(() -> archive.next(maxBytes, end).ifPresent(upload -> {
            uploads.add(upload);
            storage.put(
                    "object " + upload.from(),
                    upload.content(),
                    replica.fixture.lane(),
                    new ObjectStorage.Callback<>() {
                        @Override
                        public void completed(Long bytes) {
                            stored.add(bytes);
                        }

                        @Override
                        public void failed(IOException why) {
                            archive.failed(upload);
                        }
                    });
        }));
        replica.fixture.settle();
        if (stored.isEmpty()) return false;
        var file = uploads.getFirst().as("object " + uploads.getFirst().from(), 0);
        assertThat(stored).containsExactly(file.bytes());
        archived.put(file.to(), file);
        return true;
    }

    /// Lets the replica follow the list.
    void follow() throws IOException {
        replica.fixture.on(() -> {
            archive.setFiles(new TreeMap<>(archived));
            archive.replaceNext();
        });
        replica.fixture.settle();
    }

    void archiveAll() throws IOException {
        while (store(0)) follow();
    }

    /// Reads the whole queue as a consumer does: waits for what is on its way.
    List<String> read(QueueKey queue) throws IOException {
        var found = new ArrayList<String>();
        long end = replica.queues.maxOffset(queue);
        for (long offset = replica.queues.minOffset(queue); offset < end; ) {
            long next = offset;
            int before = found.size();
            replica.fixture.on(() -> {
                var entry = replica.queues.get(queue, next).orElseThrow();
                readable.clear();
                try {
                    found.add(replica.read(entry));
                } catch (ArchivedRecordException e) {
                    if (!e.isBeingFetched()) throw e;
                }
            });
            if (found.size() > before) offset++;
            else
                assertThat(replica.fixture.world.runUntil(() -> readable.contains(queue), FETCH_NANOS))
                        .isTrue();
        }
        return found;
    }
}
