// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import io.trijet.environment.Job;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.StepwiseEncoder;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.AccountRoom;
import io.trijet.shard.request.BoundedResponses;
import io.trijet.shard.request.Charge;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.WaitQueue;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Responds to requests for long lists, such as all topics or policies, in steps: encoding one at once can take longer
/// than an election timeout.
///
/// Requests are served in order, so only one response is built at a time. Its text is charged to the memory budget,
/// and a list that the budget does not admit is rejected as busy. Owned by the first shard's lane.
public final class ListResponses {
    private static final Tunable VALUES_PER_STEP = new Tunable("ListResponses.VALUES_PER_STEP", 20_000, 640);
    private static final Tunable BYTES_PER_STEP = new Tunable("ListResponses.BYTES_PER_STEP", 256 << 10, 64);
    /// The number of copies of a text that are on the heap when it is finished.
    private static final int COPIES = 2;
    /// How long a request may wait for its turn. It exceeds the timeouts of all tools.
    private static final long MAX_WAIT_NANOS = Duration.ofMinutes(2).toNanos();
    /// The one event that all requests await.
    private static final String TURN = "turn";

    /// A response whose body is not yet encoded.
    public interface Draft {
        /// Encodes the next part. Returns the response once it is complete.
        Optional<Response> step();

        /// Returns the size of the text so far.
        default long encodedBytes() {
            return 0;
        }

        /// Wraps a response that needs no encoding.
        static Draft of(Response response) {
            return () -> Optional.of(response);
        }
    }

    private record Encoding(StepwiseEncoder encoder, Supplier<Optional<Response>> next) implements Draft {
        @Override
        public Optional<Response> step() {
            return next.get();
        }

        @Override
        public long encodedBytes() {
            return encoder.minBytes();
        }
    }

    private record Listing(Exchange exchange, Supplier<Draft> draft, Charge text) {}

    private final ShardContext context;
    private final MemoryAccount memory;
    private final Job encoding;
    private final BoundedResponses responses;
    private final WaitQueue<String, Listing> waiting;
    /// The request whose turn it is; null if there is none.
    private @Nullable Listing active;
    /// The response being encoded for the active request; null until encoding starts.
    private @Nullable Draft current;

    public ListResponses(ShardContext context) {
        this.context = context;
        memory = context.account(MemoryHolder.LISTS);
        encoding = Job.in(context.lane(), "encoding a list", ReadPriority.CLIENT, this::step);
        responses = new BoundedResponses(context);
        waiting = new WaitQueue<>(
                context,
                new AccountRoom(memory),
                late -> late.exchange.reject(ResponseCode.SYSTEM_BUSY, "too many lists were requested: retry later"));
    }

    /// Returns a draft of a body whose size the catalog's limits bound.
    public Draft whole(Fields fields, JsonValue body) {
        var encoder = new StepwiseEncoder(body);
        return new Encoding(encoder, () -> {
            boolean isComplete = encoder.writeValues(context.tuned(VALUES_PER_STEP));
            if (!memory.admits(COPIES * encoder.minBytes())) return Optional.of(busy());
            return isComplete ? Optional.of(Response.ok(fields, encoder.finish())) : Optional.empty();
        });
    }

    /// Returns a draft that ends in a rejection if the body is too large: see `BoundedResponses`.
    public Draft bounded(JsonValue body, String remedy) {
        var encoder = new StepwiseEncoder(body);
        return new Encoding(encoder, () -> responses.encodeStep(encoder, context.tuned(BYTES_PER_STEP), remedy));
    }

    /// Queues a request, and calls `draft` when its turn comes. Rejects it as busy if it would have to wait and the
    /// memory budget has no room for it.
    public void respond(Exchange exchange, Supplier<Draft> draft) {
        var request = new Listing(exchange, draft, exchange.retainIn(memory));
        if (active != null) {
            waiting.add(TURN, exchange, context.clock().nanos() + MAX_WAIT_NANOS, request)
                    .ifPresent(exchange::answer);
            return;
        }
        active = request;
        encoding.run();
    }

    private Response busy() {
        return Response.reject(ResponseCode.SYSTEM_BUSY, memory.reject());
    }

    private Job.Next step() {
        var request = Objects.requireNonNull(active);
        request.exchange.resuming(() -> encode(request)).run();
        if (request.exchange.isAnswered()) {
            active = waiting.takeFirst(TURN, waiting.mark()).orElse(null);
            current = null;
        }
        return active == null ? Job.Next.DONE : Job.Next.MORE;
    }

    private void encode(Listing request) {
        var draft = current == null ? request.draft.get() : current;
        current = draft;
        // The text is charged only between steps, so that it does not reduce its own room.
        request.text.set(0);
        draft.step().ifPresentOrElse(request.exchange::answer, () -> request.text.set(draft.encodedBytes()));
    }
}
