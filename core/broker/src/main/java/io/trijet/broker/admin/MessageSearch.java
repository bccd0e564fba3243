// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Clock;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tuning;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.KeySearch;
import io.trijet.storage.record.ArchivedRecordException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds messages by key, or by tag (12: `queryMsgByKey`, the Dashboard). Owned by the shard's lane.
public final class MessageSearch implements Feature {
    /// The maximum size of a response, well below the largest frame that a client accepts.
    public static final int MAX_RESPONSE_BYTES = 8 << 20;
    public static final int MAX_HITS = 64;
    /// The largest response that is sent regardless of the memory budget.
    private static final int SMALL_RESPONSE_BYTES = 1 << 20;
    /// The number of copies of a response that are in memory at once: the messages, the body and the frame.
    private static final int COPIES = 3;
    /// The maximum number of concurrent key searches that extend to messages retained beyond the commit log.
    private static final int MAX_LONG_SEARCHES = 32;
    private static final int PARALLEL_LOADS = 16;
    /// The time after which reading yields. Each message of a batch costs the checksum of the whole record.
    private static final long STEP_NANOS = 5_000_000;

    private static final String BY_TAG = "T";

    /// Position of a message that may match.
    private record Place(long record, long position) {}

    /// The indexes that locate messages by queue offset, by key and by time.
    public record Indexes(ConsumeQueues queues, KeyIndex keys, MessageFinder finder, StoreTimes times) {}

    private final Indexes indexes;
    private final BrokerTopics topics;
    private final ArchiveWait wait;
    private final MemoryBudget memory;
    private final Tuning tuning;
    private final Clock clock;
    private boolean isScanning;
    private int longSearches;

    public MessageSearch(ShardContext context, Indexes indexes, BrokerTopics topics) {
        tuning = context.tuning();
        clock = context.clock();
        this.indexes = indexes;
        this.topics = topics;
        wait = new ArchiveWait(context);
        memory = context.memory();
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.QueryMessage.class, (request, exchange) -> {
            var query = new Query(request, exchange);
            if (request.indexType().equals(Optional.of(BY_TAG))) query.byTag();
            else query.byKey();
        });
    }

    /// One request. It finds the places of candidates in an index, and then reads their messages, newest first.
    private final class Query {
        private final AdminRequest.QueryMessage request;
        private final Exchange exchange;
        private final RequestSteps steps;
        private final int max;
        private final ArrayDeque<Place> unread = new ArrayDeque<>();
        private final List<MemorySegment> messages = new ArrayList<>();
        private long bytes;

        Query(AdminRequest.QueryMessage request, Exchange exchange) {
            this.request = request;
            this.exchange = exchange;
            steps = exchange.steps();
            max = Math.clamp(request.maxMessages(), 1, MAX_HITS);
        }

        void byKey() {
            var search = indexes.keys()
                    .search(
                            MessageKeys.indexed(request.topic(), request.key()),
                            max,
                            request.beginTimestamp(),
                            request.endTimestamp(),
                            indexes.queues().servedFrom(request.topic()));
            searchLog(search);
        }

        private void searchLog(KeySearch search) {
            steps.read(search::stepInLog, hasMore -> {
                if (hasMore) steps.yieldThen(() -> searchLog(search));
                else if (search.isOver()) readHits(search);
                else beginLongSearch(search);
            });
        }

        private void beginLongSearch(KeySearch search) {
            if (longSearches == MAX_LONG_SEARCHES) {
                exchange.reject(
                        ResponseCode.SYSTEM_BUSY,
                        longSearches + " other searches by key are running on this node: try again");
                return;
            }
            longSearches++;
            exchange.whenEnded(() -> longSearches--);
            steps.whenUnreadable(this::fail).yieldThen(() -> continueSearch(search));
        }

        private void continueSearch(KeySearch search) throws IOException, ColdReadException {
            try {
                if (CachedReads.attempt(search::step)) steps.yieldThen(() -> continueSearch(search));
                else readHits(search);
            } catch (ArchivedRecordException e) {
                wait.hold(e, exchange, steps, () -> continueSearch(search));
            }
        }

        private void readHits(KeySearch search) {
            read(search.found().stream().map(hit -> new Place(hit.record(), hit.position())));
        }

        /// Searches by tag by scanning the topic's queues, one search at a time. Tags are not indexed, because
        /// an index like RocketMQ's would need an entry for each message.
        void byTag() {
            if (isScanning) {
                exchange.reject(ResponseCode.SYSTEM_BUSY, "another search by tag is running on this node: try again");
                return;
            }
            var topic = topics.find(request.topic());
            int count = topic == null ? 0 : Math.max(topic.readQueues(), topic.writeQueues());
            isScanning = true;
            exchange.whenEnded(() -> isScanning = false);
            var scan = new TagScan(indexes, steps.whenUnreadable(this::fail), request, max, tuning);
            steps.retaining(scan::heapBytes);
            scan.start(count, found -> read(found.stream().map(entry -> new Place(entry.record(), entry.position()))));
        }

        private void fail(IOException why) {
            var kind = request.indexType().equals(Optional.of(BY_TAG)) ? "tag" : "key";
            exchange.reject(ResponseCode.SYSTEM_ERROR, "the search by " + kind + " failed: " + why.getMessage());
        }

        private void read(Stream<Place> places) {
            places.forEach(unread::add);
            steps.retaining(() -> bytes).run(this::readRest);
        }

        private void readRest() throws ColdReadException {
            long begunNanos = clock.nanos();
            // Start all fetches from the archive at once. If time runs out, this step reads only the first place.
            var archived = new ArrayList<ArchivedRecordException>();
            CachedReads.attemptEach(unread, place -> {
                if (place.equals(unread.peek()) || hasTime(begunNanos))
                    indexes.finder().archived(place.record()).ifPresent(archived::add);
            });
            if (!archived.isEmpty()) {
                wait.hold(archived.getFirst(), exchange, steps, this::readRest);
                return;
            }
            while (!unread.isEmpty() && add(unread.element())) {
                unread.remove();
                if (unread.isEmpty() || hasTime(begunNanos)) continue;
                steps.yieldThen(this::readRest);
                return;
            }
            respond();
        }

        private boolean hasTime(long begunNanos) {
            return clock.nanos() - begunNanos < STEP_NANOS;
        }

        /// Adds the message to the response if it matches. Returns false if the response is full.
        private boolean add(Place place) throws ColdReadException {
            var message = CachedReads.attemptAhead(
                    () -> indexes.finder().bytesAt(place.record(), place.position()),
                    () -> unread.stream().limit(PARALLEL_LOADS).skip(1),
                    next -> indexes.finder().touch(next.record()));
            if (message.isEmpty() || !matches(message.get(), request)) return true;
            if (bytes + message.get().byteSize() > MAX_RESPONSE_BYTES) return false;
            messages.add(message.get());
            bytes += message.get().byteSize();
            return true;
        }

        private void respond() {
            if (messages.isEmpty()) {
                exchange.reject(
                        ResponseCode.QUERY_NOT_FOUND,
                        "no message of topic " + request.topic() + " with key or tag " + request.key());
            } else if (bytes > SMALL_RESPONSE_BYTES && !memory.hasRoom(MemoryShare.REQUESTS, COPIES * bytes)) {
                exchange.reject(ResponseCode.SYSTEM_BUSY, memory.reject(MemoryShare.REQUESTS));
            } else {
                exchange.answer(found(messages));
            }
        }
    }

    /// Returns true if the message has the requested topic, and the requested key or tag. The indexes store only
    /// hashes, so they can return false matches.
    private static boolean matches(MemorySegment message, AdminRequest.QueryMessage request) {
        if (!MessageCodec.hasTopic(message, 0, request.topic())) return false;
        var properties = MessageCodec.properties(message, 0);
        return request.indexType().equals(Optional.of(BY_TAG))
                ? properties.get(PropertyNames.TAGS).equals(Optional.of(request.key()))
                : hasKey(properties, request);
    }

    private static boolean hasKey(MessageProperties properties, AdminRequest.QueryMessage request) {
        boolean isUniqueKey = properties
                .get(PropertyNames.UNIQUE_KEY)
                .filter(request.key()::equals)
                .isPresent();
        if (isUniqueKey || request.isUniqueKey()) return isUniqueKey;
        var keys = properties.get(PropertyNames.KEYS).orElse("");
        return Arrays.asList(keys.split(" ", -1)).contains(request.key());
    }

    private static Response found(List<MemorySegment> messages) {
        var newest = messages.getFirst();
        var fields = Fields.builder()
                .add("indexLastUpdateTimestamp", MessageCodec.storeTimestamp(newest, 0))
                .add("indexLastUpdatePhyoffset", MessageCodec.physicalOffset(newest, 0))
                .build();
        return Response.ok(fields, HeapBytes.concat(messages));
    }
}
