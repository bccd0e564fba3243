// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.environment.Lane;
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
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.KeySearch;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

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
    private static final String BY_TAG = "T";

    /// Position of a message that may match.
    private record Place(long record, long position) {}

    /// The indexes that locate messages by queue offset, by key and by time.
    public record Indexes(ConsumeQueues queues, KeyIndex keys, MessageFinder finder, StoreTimes times) {}

    private final Indexes indexes;
    private final BrokerTopics topics;
    private final Lane lane;
    private final ArchiveWait wait;
    private final MemoryBudget memory;
    private final Tuning tuning;
    private boolean isScanning;
    private int longSearches;

    public MessageSearch(ShardContext context, Indexes indexes, BrokerTopics topics) {
        tuning = context.tuning();
        this.indexes = indexes;
        this.topics = topics;
        lane = context.lane();
        wait = new ArchiveWait(context);
        memory = context.memory();
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.QueryMessage.class, (request, exchange) -> {
            if (request.indexType().equals(Optional.of(BY_TAG))) byTag(request, exchange);
            else byKey(request, exchange);
        });
    }

    private static int max(AdminRequest.QueryMessage request) {
        return Math.clamp(request.maxMessages(), 1, MAX_HITS);
    }

    /// Searches by key. The search completes without yielding, unless the topic is retained longer than the commit
    /// log.
    private void byKey(AdminRequest.QueryMessage request, Exchange exchange) {
        var search = indexes.keys()
                .search(
                        MessageKeys.indexed(request.topic(), request.key()),
                        max(request),
                        request.beginTimestamp(),
                        request.endTimestamp(),
                        indexes.queues().servedFrom(request.topic()));
        try {
            if (!search.step()) {
                answer(request, search, exchange);
            } else if (longSearches == MAX_LONG_SEARCHES) {
                exchange.reject(
                        ResponseCode.SYSTEM_BUSY,
                        longSearches + " other searches by key are running on this node: try again");
            } else {
                longSearches++;
                scheduleNextStep(request, search, exchange);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("query of key " + request.key(), e);
        }
    }

    private void scheduleNextStep(AdminRequest.QueryMessage request, KeySearch search, Exchange exchange) {
        lane.yieldThen(() -> exchange.guard(() -> continueSearch(request, search, exchange)));
    }

    private void continueSearch(AdminRequest.QueryMessage request, KeySearch search, Exchange exchange) {
        boolean isOver = true;
        try {
            isOver = !search.step();
            if (isOver) answer(request, search, exchange);
            else scheduleNextStep(request, search, exchange);
        } catch (ArchivedRecordException e) {
            isOver = false;
            wait.hold(e, exchange, () -> scheduleNextStep(request, search, exchange), () -> longSearches--);
        } catch (IOException e) {
            exchange.reject(ResponseCode.SYSTEM_ERROR, "the search by key failed: " + e.getMessage());
        } finally {
            if (isOver) longSearches--;
        }
    }

    private void answer(AdminRequest.QueryMessage request, KeySearch search, Exchange exchange) {
        var places = search.found().stream()
                .map(hit -> new Place(hit.record(), hit.position()))
                .toList();
        answer(request, places, exchange);
    }

    /// Searches by tag by scanning the topic's queues, one search at a time. Tags are not indexed, because an index
    /// like RocketMQ's would need an entry for each message.
    private void byTag(AdminRequest.QueryMessage request, Exchange exchange) {
        if (isScanning) {
            exchange.reject(ResponseCode.SYSTEM_BUSY, "another search by tag is running on this node: try again");
            return;
        }
        var topic = topics.find(request.topic());
        int count = topic == null ? 0 : Math.max(topic.readQueues(), topic.writeQueues());
        var queues = IntStream.range(0, count)
                .mapToObj(id -> new QueueKey(request.topic(), id))
                .toList();
        Executor later = step -> lane.yieldThen(() -> {
            if (!exchange.guard(step)) isScanning = false;
        });
        isScanning = true;
        new TagScan(indexes, later, request, queues, max(request), tuning).start(new TagScan.Searcher() {
            @Override
            public void found(List<QueueEntry> entries) {
                isScanning = false;
                var places = entries.stream()
                        .map(entry -> new Place(entry.record(), entry.position()))
                        .toList();
                answer(request, places, exchange);
            }

            @Override
            public void failed(IOException why) {
                isScanning = false;
                exchange.reject(ResponseCode.SYSTEM_ERROR, "the search by tag failed: " + why.getMessage());
            }
        });
    }

    private void answer(AdminRequest.QueryMessage request, List<Place> places, Exchange exchange) {
        // Start all fetches from the archive at once.
        var archived = places.stream()
                .flatMap(place -> indexes.finder().archived(place.record()).stream())
                .toList();
        if (!archived.isEmpty()) {
            wait.hold(archived.getFirst(), exchange, () -> answer(request, places, exchange), () -> {});
            return;
        }
        var found = new ArrayList<MemorySegment>();
        long bytes = 0;
        for (var place : places) {
            var message = indexes.finder().bytesAt(place.record(), place.position());
            if (message.isEmpty() || !matches(message.get(), request)) continue;
            if (bytes + message.get().byteSize() > MAX_RESPONSE_BYTES) break;
            found.add(message.get());
            bytes += message.get().byteSize();
        }
        if (found.isEmpty()) {
            exchange.reject(
                    ResponseCode.QUERY_NOT_FOUND,
                    "no message of topic " + request.topic() + " with key or tag " + request.key());
        } else if (bytes > SMALL_RESPONSE_BYTES && !memory.hasRoom(MemoryShare.REQUESTS, COPIES * bytes)) {
            exchange.reject(ResponseCode.SYSTEM_BUSY, memory.reject(MemoryShare.REQUESTS));
        } else {
            exchange.answer(found(found));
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
