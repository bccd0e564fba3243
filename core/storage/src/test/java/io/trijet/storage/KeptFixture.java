// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.LogFixture.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.CachedReads;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.KeyHash;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptMessages;
import io.trijet.storage.kept.KeptPoint;
import io.trijet.storage.kept.KeyReader;
import io.trijet.storage.kept.MessageKeeper;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/// A log of which one topic is kept longer, its consume queues, and what keeps them. A segment has about 20
/// messages, of four queues in turn; those of topic `audit` are kept.
final class KeptFixture {
    static final List<QueueKey> QUEUES = List.of(
            new QueueKey("audit", 0), new QueueKey("logs", 0), new QueueKey("audit", 1), new QueueKey("logs", 1));

    private final long fileBytes;
    final LogFixture fixture;
    CommitLog log;
    ConsumeQueues queues;
    KeptMessages kept;
    MessageKeeper keeper;
    KeptExchange exchange;
    private int written;

    KeptFixture(long seed) throws IOException {
        this(seed, SEGMENT_BYTES);
    }

    /// Kept files have at most `fileBytes`, or a little more.
    KeptFixture(long seed, long fileBytes) throws IOException {
        this(seed, fileBytes, IndexMemory.standalone());
    }

    /// Fixtures with the same `memory` are like shards of one node, until they restart.
    KeptFixture(long seed, long fileBytes, IndexMemory memory) throws IOException {
        this.fileBytes = fileBytes;
        fixture = new LogFixture(seed);
        log = fixture.format();
        queues = openQueues();
        kept = KeptMessages.open(fixture.context(), KeptFixture::keys, memory);
        keeper = keeper();
        exchange = exchange();
        fixture.on(() -> queues.starts().topicBegins("audit", 0, 0));
    }

    private ConsumeQueues openQueues() throws IOException {
        var opened = ConsumeQueues.open(
                fixture.context(), new IndexConfig(10, 1 << 20), IndexMemory.standalone(), fixture.failures::add);
        opened.truncateAfter(log.end());
        opened.deleteBelow(log.startPosition());
        return opened;
    }

    private MessageKeeper keeper() {
        return new MessageKeeper(fixture.context(), log, queues, kept, fileBytes, fixture.failures::add);
    }

    private KeptExchange exchange() {
        return new KeptExchange(log, kept, keeper, fixture.failures::add);
    }

    /// The next process opens what the last one left.
    void open() throws IOException {
        log = fixture.open();
        queues = openQueues();
        kept = KeptMessages.open(fixture.context(), KeptFixture::keys, IndexMemory.standalone());
        keeper = keeper();
        exchange = exchange();
        fixture.on(this::index);
    }

    static String text(int message) {
        return message + " " + "x".repeat(100 + message * 31 % 90);
    }

    /// Each message has its number as a key, and one that it shares with every seventh.
    private static void keys(MemorySegment payload, long position, KeyReader.Listener listener) {
        var text = LogFixture.string(payload);
        int message = Integer.parseInt(text.substring(0, text.indexOf(' ')));
        listener.key("number " + message, position, message);
        listener.key("rest " + message % 7, position, message);
    }

    /// The kept messages that have a key, below the log's start, and from the record at `start` on.
    List<Long> find(String key, int max, long start) throws IOException {
        var found = new ArrayList<KeyIndex.Hit>();
        var query = new KeyIndex.Query(KeyHash.of(key), max, 0, Long.MAX_VALUE, start);
        fixture.on(() -> {
            for (long below = log.startPosition(); below > start && found.size() < max; )
                below = kept.keys().find(query, below, found);
        });
        return found.stream().map(KeyIndex.Hit::storeMillis).toList();
    }

    void write(int until) throws IOException {
        fixture.on(() -> {
            while (written < until) LogFixture.append(log, 1, text(written++));
        });
        fixture.persist(log);
        fixture.on(() -> {
            index();
            queues.flush();
        });
        fixture.settle();
    }

    void index() throws IOException {
        for (long at = Math.max(queues.position(), log.startPosition()); at < log.writtenEnd(); ) {
            try (var view = log.view(at, 1 << 16)) {
                var records = RecordReader.verifying(view.bytes(), at);
                while (records.next()) {
                    if (records.kind() != RecordKind.MESSAGES) continue;
                    var text = LogFixture.string(records.payload());
                    int message = Integer.parseInt(text.substring(0, text.indexOf(' ')));
                    var entry = new QueueEntry(records.position(), records.payloadPosition(), text.length(), message);
                    queues.append(QUEUES.get(message % 4), message / 4, entry);
                }
                at = records.end();
            }
            queues.fedTo(at);
        }
    }

    /// Retention deletes so many segments, counted from the log's origin.
    void deleteSegments(int count) throws IOException {
        long start = (long) count * SEGMENT_BYTES;
        fixture.on(() -> {
            if (queues.logStart() < start) queues.starts().logBegins(start, queues.position());
            keeper.deleteUnserved();
            if (keeper.isKeptBelow(start, () -> delete(start))) delete(start);
            keeper.compact();
        });
        fixture.settle();
    }

    /// Takes the files of a replica that overlap the first damaged file, and lets the repair go on with them.
    void takeCopiesFrom(KeptFixture other) throws IOException {
        var range = exchange.damagedFiles().getFirst();
        for (long position = range.from(); position < range.to(); position = exchange.receivedTo()) {
            var point = new KeptPoint(position, -1, 0);
            var outcomes = new ArrayList<KeptExchange.ReceiveResult>();
            while (!outcomes.contains(KeptExchange.ReceiveResult.FILE)) {
                var answer = other.give(exchange.nextRequest(point, range.to()));
                if (!(answer instanceof KeptFetchResponse.Piece piece)) return;
                fixture.on(() -> exchange.receiveCopy(piece, range, outcomes::add));
                fixture.settle();
                if (outcomes.contains(KeptExchange.ReceiveResult.DAMAGED) || !fixture.node.isUp()) return;
            }
            exchange.copiesReceived(range);
        }
    }

    KeptFetchResponse give(KeptFetchRequest ask) throws IOException {
        var answers = new ArrayList<KeptFetchResponse>();
        fixture.on(() -> answers.add(exchange.handleFetch(ask, 1000, false)));
        return answers.getFirst();
    }

    /// Takes from a replica what must be kept here and cannot be read. False if nothing is lacking.
    boolean takeFrom(KeptFixture other) throws IOException {
        if (!exchange.damagedFiles().isEmpty()) {
            takeCopiesFrom(other);
            fixture.settle();
            if (fixture.node.isUp()) fixture.on(exchange::deleteCopies);
            return true;
        }
        var lacking = exchange.damaged();
        if (lacking.isEmpty()) return false;
        var here = exchange.point();
        var point = new KeptPoint(lacking.get().from(), here.record(), here.crc());
        var outcomes = new ArrayList<KeptExchange.ReceiveResult>();
        while (!outcomes.contains(KeptExchange.ReceiveResult.FILE)) {
            fixture.on(() -> {
                var ask = exchange.nextRequest(point, lacking.get().to());
                var piece = (KeptFetchResponse.Piece) other.exchange.handleFetch(ask, 1000, false);
                exchange.receive(piece, point.end(), false, outcomes::add);
            });
            fixture.settle();
            assertThat(outcomes).doesNotContain(KeptExchange.ReceiveResult.DAMAGED, KeptExchange.ReceiveResult.NO_ROOM);
        }
        return true;
    }

    void delete(long start) {
        try {
            CachedReads.blockingStep(() -> {
                log.deleteBelow(start);
                queues.deleteBelow(start);
            });
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    String read(QueueEntry entry) throws IOException {
        try (var view = log.read(entry.record(), entry.position(), entry.size())) {
            return LogFixture.string(view.bytes());
        }
    }

    /// Of topic `audit` everything can be read from this message on, and all that the log has of the other.
    void assertKeptFrom(int first) throws IOException {
        fixture.on(() -> {
            for (int number = 0; number < QUEUES.size(); number++) {
                var queue = QUEUES.get(number);
                long begin = queues.minOffset(queue);
                if (number % 2 == 0) assertThat(begin).isEqualTo((first + 3 - number) / 4);
                else assertThat(begin).isEqualTo(queues.firstInLog(queue));
                for (long offset = begin; offset < queues.maxOffset(queue); offset++) {
                    var entry = queues.get(queue, offset).orElseThrow();
                    assertThat(read(entry)).isEqualTo(text((int) offset * 4 + number));
                    assertThat(entry.tagHash()).isEqualTo((int) offset * 4 + number);
                }
                assertThat(queues.maxOffset(queue)).isEqualTo((written + 3 - number) / 4);
            }
        });
    }
}
