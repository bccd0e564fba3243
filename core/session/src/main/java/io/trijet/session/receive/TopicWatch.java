// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.protocol.Result;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Call;
import io.trijet.session.call.SessionLane;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The receives of one consumer group that wait for messages of a topic on any shard. Owned by the session lane.
///
/// However many are waiting, each shard gets one request for a notification, and one receive is sent there when it has
/// messages. Each receive that finds messages wakes two more, so many messages wake many receives and one message wakes
/// one.
final class TopicWatch {
    private static final long POLL_MILLIS = 2500;
    private static final int WAKE_FAN_OUT = 2;
    /// The number of consecutive empty pops after which notification requests to a shard are delayed. A pop after a
    /// notification can be empty, for example if another consumer was faster.
    private static final int MAX_MISSES = 3;

    private static final long PAUSE_MILLIS = 100;
    /// The backoff after a shard rejects a notification request.
    private static final long REJECTED_MILLIS = 1000;

    /// The watch state of one shard. While `isNotificationPending` is set, a notification request is pending and
    /// the shard is assumed to have no messages.
    private static final class ShardWatch {
        private boolean isNotificationPending;
        private int misses;
    }

    private final SessionLane lane;
    private final BrokerRequests broker;

    private final Consumer<TopicWatch> whenEmpty;
    private final Map<String, ShardWatch> places = new LinkedHashMap<>();
    private final SequencedMap<Call, MultiShardReceive> waiting = new LinkedHashMap<>();
    /// The number of receives that are waiting or popping.
    private int receiveCount;

    TopicWatch(SessionLane lane, BrokerRequests broker, Consumer<TopicWatch> whenEmpty) {
        this.broker = broker;
        this.lane = lane;
        this.whenEmpty = whenEmpty;
    }

    void enter(MultiShardReceive receive) {
        // A broker name may have been added to the cluster.
        for (var name : broker.brokerNames()) places.computeIfAbsent(name, _ -> new ShardWatch());
        var call = receive.receive().call();
        receiveCount++;
        call.whenOver(() -> {
            waiting.remove(call);
            if (--receiveCount == 0) endIfIdle();
        });
        missed(receive, receive.receive().broker());
    }

    private void missed(MultiShardReceive receive, String name) {
        var place = places.get(name);
        if (place != null && !place.isNotificationPending) {
            place.isNotificationPending = true;
            long pause = ++place.misses > MAX_MISSES ? PAUSE_MILLIS : 0;
            requestNotificationAfter(pause, name, receive);
        }
        popOrPark(receive);
    }

    /// Pops from a shard that may have messages, or parks the request if all shards are believed to be empty. A
    /// shard counts as empty while a request for notification of new messages is pending.
    private void popOrPark(MultiShardReceive receive) {
        if (receive.isOver()) return;
        var next = places.entrySet().stream()
                .filter(place -> !place.getValue().isNotificationPending)
                .map(Map.Entry::getKey)
                .findFirst();
        next.ifPresentOrElse(
                name -> pop(receive, name), () -> waiting.put(receive.receive().call(), receive));
    }

    private void pop(MultiShardReceive receive, String name) {
        receive.pop(name, isFound -> {
            if (isFound) found(name);
            else missed(receive, name);
        });
    }

    private void found(String name) {
        var place = places.get(name);
        if (place != null) place.misses = 0;
        wake(name, WAKE_FAN_OUT);
    }

    private void wake(String name, int max) {
        for (int woken = 0; woken < max && !waiting.isEmpty(); woken++)
            pop(waiting.pollFirstEntry().getValue(), name);
    }

    private void requestNotificationAfter(long pauseMillis, String name, MultiShardReceive requester) {
        if (pauseMillis == 0) requestNotification(name, requester);
        else lane.after(TimeUnit.MILLISECONDS.toNanos(pauseMillis), () -> requestNotification(name, requester));
    }

    /// Asks a shard for a notification when it has messages. The request is sent on behalf of one waiting consumer,
    /// but its result serves all of them.
    private void requestNotification(String name, MultiShardReceive requester) {
        var receive = requester.receive();
        broker.sendDetached(
                receive.call().caller(), name, receive.notification(POLL_MILLIS), result -> notified(name, result));
    }

    private void notified(String name, Result result) {
        var place = places.get(name);
        if (place == null) return;
        if (waiting.isEmpty() || result.equals(new Result.Available(true, false))) {
            place.isNotificationPending = false;
            wake(name, 1);
        } else {
            place.misses = 0;
            requestNotificationAfter(
                    result.equals(new Result.Available(false, false)) ? 0 : REJECTED_MILLIS,
                    name,
                    waiting.firstEntry().getValue());
        }
        endIfIdle();
    }

    private void endIfIdle() {
        if (waiting.isEmpty() && places.values().stream().noneMatch(each -> each.isNotificationPending))
            whenEmpty.accept(this);
    }
}
