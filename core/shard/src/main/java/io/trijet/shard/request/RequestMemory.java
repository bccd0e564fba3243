// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryAccount;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Command;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.RegistrationRequest;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.json.Json;
import java.util.concurrent.atomic.AtomicLong;

/// Accounts for the requests that one component keeps: in the memory budget, and in their connections' windows.
///
/// Each `hold` is followed by one `release` of the same request. Thread-safe.
public final class RequestMemory {
    /// The heap size of the objects of a request and its pending response, excluding strings.
    private static final int OBJECT_BYTES = 640;

    /// The heap size of one gRPC acknowledgement entry and its result, which are retained even if the call is
    /// cancelled.
    private static final int ACK_ENTRY_BYTES = 448;
    /// The size up to which requests other than sends are accepted even when the memory budget is exhausted,
    /// because most of them free memory.
    private static final int SMALL_BYTES = 4 << 10;

    /// The size up to which heartbeats, lock renewals and acknowledgement batches are accepted even when memory is
    /// short. Rejecting heartbeats or lock renewals would cost a consumer its queues.
    private static final int RENEWAL_BYTES = 128 << 10;

    /// The heap size of a decoded JSON value, which may take only two bytes of a body.
    private static final int VALUE_BYTES = 80;
    /// The heap size of decoded locks, acknowledgements or broker registrations, per byte of their body.
    private static final int QUEUE_LIST_FACTOR = 3;

    /// The heap size up to which the decoded bodies of a component's requests are accepted beyond the budget.
    private static final int MAX_EXEMPT_DECODED_BYTES = 16 << 20;

    private final MemoryAccount account;
    /// The heap size of the decoded bodies of those held requests that are `isExempt`.
    private final AtomicLong exemptDecodedBytes = new AtomicLong();

    public RequestMemory(MemoryAccount account) {
        this.account = account;
    }

    MemoryAccount account() {
        return account;
    }

    public boolean admits(ArrivedRequest request) {
        long bytes = totalBytes(request);
        return (isExempt(request) && fitsExemption(request)) || account.admits(bytes);
    }

    private static boolean isExempt(ArrivedRequest request) {
        return heapBytes(request) <= exemptBytes(request.content());
    }

    /// Limits the requests that are small as text but large once decoded. The gRPC port limits its own.
    private boolean fitsExemption(ArrivedRequest request) {
        return request.submission() != null
                || exemptDecodedBytes.get() < MAX_EXEMPT_DECODED_BYTES
                || decodedBytes(request) <= SMALL_BYTES;
    }

    /// Returns whether the request needs room before it is handled. So does one that `isOversized`.
    public static boolean needsAdmission(ArrivedRequest request) {
        return request.content() instanceof Request.Send || isAdministrative(request);
    }

    /// Returns whether a request of any other type is too large to wait uncounted. Polls and requests to clients
    /// are counted by their handlers.
    public static boolean isOversized(ArrivedRequest request) {
        return !needsAdmission(request)
                && !request.isPoll()
                && !(request.content() instanceof Request.WithBody)
                && heapBytes(request) > SMALL_BYTES;
    }

    /// Returns whether the request is passed on to a client. Its handler counts the body. It must not fill its
    /// connection's window, because that client's response may arrive on the same connection.
    static boolean isRelayed(ArrivedRequest request) {
        return !request.command().needsLeader() && request.content() instanceof Request.WithBody;
    }

    private static boolean isAdministrative(ArrivedRequest request) {
        return request.command().needsLeader() && request.command().scope() != Command.Scope.BROKER;
    }

    private static int exemptBytes(Request request) {
        return switch (request) {
            case Request.Send _ -> 0;
            case ConsumerRequest.SendHeartbeat _,
                    ConsumerRequest.LockQueues _,
                    Request.AcknowledgeBatch _,
                    Request.ConfirmOffers _ -> RENEWAL_BYTES;
            // A dropped transaction check would still count as an attempt. The leader limits the rate of
            // checks, and they never wait.
            case PushToClient call when call.push().code() == RequestCode.CHECK_TRANSACTION_STATE -> Integer.MAX_VALUE;
            default -> SMALL_BYTES;
        };
    }

    /// Counts a request that was rejected for lack of memory, and returns the error message.
    public String reject() {
        return account.reject();
    }

    public void hold(ArrivedRequest request) {
        long decoded = decodedBytes(request);
        account.reserve(heapBytes(request) + decoded);
        if (decoded > 0 && isExempt(request)) exemptDecodedBytes.addAndGet(decoded);
        if (!request.isPoll())
            request.connection()
                    .requestBegan(headBytes(request) + request.body().byteSize());
    }

    public void release(ArrivedRequest request) {
        long decoded = decodedBytes(request);
        account.release(heapBytes(request) + decoded);
        if (decoded > 0 && isExempt(request)) exemptDecodedBytes.addAndGet(-decoded);
        if (!request.isPoll())
            request.connection()
                    .requestEnded(headBytes(request) + request.body().byteSize());
    }

    /// Returns the heap size of a request and its decoded form.
    static long totalBytes(ArrivedRequest request) {
        return heapBytes(request) + decodedBytes(request);
    }

    /// Returns the heap bytes that a pending request retains. A send's body is not counted if it is in an off-heap
    /// socket buffer. An off-heap batch still retains 8 heap bytes for each message of at least 22 bytes, so a
    /// third of its size is counted.
    private static long heapBytes(ArrivedRequest request) {
        var body = request.body();
        if (!body.isNative() || !(request.content() instanceof Request.Send send))
            return headBytes(request) + body.byteSize();
        return headBytes(request) + (send.isBatch() ? body.byteSize() / 3 : 0);
    }

    /// Estimates the heap size of the decoded body, or of a list in the header. An administrative request is
    /// validated only by the leader, so it is assumed to hold as many values as its size allows.
    public static long decodedBytes(ArrivedRequest request) {
        long bytes = request.body().byteSize();
        if (isAdministrative(request)) return bytes + VALUE_BYTES * Math.min(bytes / 2, Json.MAX_VALUES);
        return switch (request.content()) {
            case Request.AcknowledgeBatch(var batch)
            when request.submission() != null ->
                (long) ACK_ENTRY_BYTES * batch.entries().size();
            case Request.AcknowledgeBatch _,
                    Request.ConfirmOffers _,
                    ConsumerRequest.LockQueues _,
                    ConsumerRequest.UnlockQueues _ -> QUEUE_LIST_FACTOR * bytes;
            // A gRPC session counts its own subscriptions.
            case ConsumerRequest.SendHeartbeat(var heartbeat)
            when request.submission() == null -> decodedBytes(heartbeat);
            case Request.Pop pop
            when request.submission() == null && !pop.subscription().tags().isEmpty() ->
                pop.subscription().roughBytes();
            case ConsumerRequest.CheckClientConfig(var check) ->
                check.subscription().roughBytes();
            case AdminRequest.DescribeConsumeStats query ->
                (long) VALUE_BYTES * query.topics().size();
            case RegistrationRequest _ -> QUEUE_LIST_FACTOR * bytes;
            default -> 0;
        };
    }

    private static long decodedBytes(Heartbeat heartbeat) {
        long bytes = (long) VALUE_BYTES
                * (heartbeat.producerGroups().size() + heartbeat.consumers().size());
        for (var consumer : heartbeat.consumers())
            for (var subscription : consumer.subscriptions()) bytes += subscription.roughBytes();
        return bytes;
    }

    /// Returns the heap size of a request without its body. Fields count twice, because they are kept both encoded
    /// and decoded.
    public static long headBytes(ArrivedRequest request) {
        return OBJECT_BYTES + 2L * request.fields().bytes();
    }
}
