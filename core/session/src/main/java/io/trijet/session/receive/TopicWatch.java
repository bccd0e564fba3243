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
    private static final int FOLLOWERS = 2;
    /// The number of consecutive empty pops after which notification requests to a shard are delayed. A pop after a
    /// notification can be empty, for example if another consumer was faster.
    private static final int MISSES = 3;

    private static final long PAUSE_MILLIS = 100;
    /// The backoff after a shard rejects a notification request.
    private static final long REJECTED_MILLIS = 1000;

    /// The watch state of one shard. While `isAsked` is set, a notification request is pending and the shard is
    /// assumed to have no messages.
    private static final class Place {
        private boolean isAsked;
        private int misses;
    }

    private final SessionLane lane;
    private final BrokerRequests broker;

    private final Consumer<TopicWatch> whenEmpty;
    private final Map<String, Place> places = new LinkedHashMap<>();
    private final SequencedMap<Call, MultiShardReceive> waiting = new LinkedHashMap<>();

    TopicWatch(SessionLane lane, BrokerRequests broker, Consumer<TopicWatch> whenEmpty) {
        this.broker = broker;
        this.lane = lane;
        this.whenEmpty = whenEmpty;
    }

    void enter(MultiShardReceive receive) {
        // A broker name may have been added to the cluster.
        for (var name : broker.brokerNames()) places.computeIfAbsent(name, _ -> new Place());
        var call = receive.receive().call();
        call.whenOver(() -> waiting.remove(call));
        missed(receive, receive.receive().broker());
    }

    private void missed(MultiShardReceive receive, String name) {
        var place = places.get(name);
        if (place != null && !place.isAsked) {
            place.isAsked = true;
            long pause = ++place.misses > MISSES ? PAUSE_MILLIS : 0;
            askAfter(pause, name, receive);
        }
        goOn(receive);
    }

    /// Pops from a shard that has no pending notification request, or parks the receive if all have one.
    private void goOn(MultiShardReceive receive) {
        if (receive.isOver()) return;
        var next = places.entrySet().stream()
                .filter(place -> !place.getValue().isAsked)
                .map(Map.Entry::getKey)
                .findFirst();
        next.ifPresentOrElse(
                name -> look(receive, name), () -> waiting.put(receive.receive().call(), receive));
    }

    private void look(MultiShardReceive receive, String name) {
        receive.look(name, isFound -> {
            if (isFound) found(name);
            else missed(receive, name);
        });
    }

    private void found(String name) {
        var place = places.get(name);
        if (place != null) place.misses = 0;
        wake(name, FOLLOWERS);
    }

    private void wake(String name, int max) {
        for (int woken = 0; woken < max && !waiting.isEmpty(); woken++)
            look(waiting.pollFirstEntry().getValue(), name);
    }

    private void askAfter(long pauseMillis, String name, MultiShardReceive asker) {
        if (pauseMillis == 0) ask(name, asker);
        else lane.after(TimeUnit.MILLISECONDS.toNanos(pauseMillis), () -> ask(name, asker));
    }

    /// Sends a notification request on behalf of one waiting consumer. The result applies to all of them.
    private void ask(String name, MultiShardReceive asker) {
        var receive = asker.receive();
        broker.askAfterwards(
                receive.call().caller(), name, receive.notification(POLL_MILLIS), result -> notified(name, result));
    }

    private void notified(String name, Result result) {
        var place = places.get(name);
        if (place == null) return;
        if (waiting.isEmpty() || result.equals(new Result.Available(true, false))) {
            place.isAsked = false;
            wake(name, 1);
        } else {
            place.misses = 0;
            askAfter(
                    result.equals(new Result.Available(false, false)) ? 0 : REJECTED_MILLIS,
                    name,
                    waiting.firstEntry().getValue());
        }
        if (waiting.isEmpty() && places.values().stream().noneMatch(each -> each.isAsked)) whenEmpty.accept(this);
    }
}
