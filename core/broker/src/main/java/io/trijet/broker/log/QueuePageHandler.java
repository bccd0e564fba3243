// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.broker.log.QueuePage.Source;
import io.trijet.broker.log.QueuePage.Start;
import io.trijet.broker.log.QueuePage.Wanted;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.AdminRequest.ReadQueue;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Response;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;

/// Reads queue pages for operators connected to nodes that have no replica of the shard. Owned by the shard's lane.
public final class QueuePageHandler implements Feature {
    /// In one answer.
    private static final int MAX = 100;

    private static final String NEXT = "next";
    private static final String IS_AT_END = "isAtEnd";

    private final ShardContext context;
    private final Source source;

    public QueuePageHandler(ShardContext context, Source source) {
        this.context = context;
        this.source = source;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                AdminRequest.ReadQueue.class,
                (request, exchange) -> QueuePage.read(
                        context, source, wanted(request), exchange::guard, page -> exchange.answer(written(page))));
    }

    private static Wanted wanted(ReadQueue request) {
        return new Wanted(
                new QueueKey(request.topic(), request.queueId()),
                request.isTime() ? new Start.Time(request.start()) : new Start.Offset(request.start()),
                request.isBackwards(),
                Math.clamp(request.maxMessages(), 1, MAX));
    }

    /// The fields of the question for such a page.
    public static Fields request(Wanted wanted) {
        var fields = Fields.builder()
                .add("topic", wanted.queue().topic())
                .add("queueId", wanted.queue().queueId())
                .add("isBackwards", wanted.isBackwards())
                .add("count", wanted.count());
        return switch (wanted.start()) {
            case Start.Offset(long queueOffset) ->
                fields.add("offset", queueOffset).build();
            case Start.Time(long millis) ->
                fields.add("offset", millis).add("isTime", true).build();
        };
    }

    private static Response written(QueuePage page) {
        var fields = Fields.builder()
                .add(NEXT, page.next())
                .add(IS_AT_END, page.isAtEnd())
                .build();
        return Response.ok(fields, HeapBytes.concat(page.messages()));
    }

    /// The page that another node answered.
    public static QueuePage read(Frame answer) {
        var messages = new ArrayList<MemorySegment>();
        var body = answer.body();
        for (long at = 0; at < body.byteSize(); ) {
            int bytes = MessageCodec.storedBytes(body, at);
            messages.add(body.asSlice(at, bytes));
            at += bytes;
        }
        var fields = answer.fields();
        return new QueuePage(
                messages,
                Long.parseLong(String.valueOf(fields.get(NEXT))),
                Boolean.parseBoolean(fields.get(IS_AT_END)));
    }
}
