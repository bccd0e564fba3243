// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Receives of one consumer group that wait for messages of a topic, wherever they lie. Owned by the timer's thread.
///
/// However many wait, each broker name is asked once whether it has something, and one receive goes there when it
/// does. Each that finds messages sends two more after it, so that many messages wake many and one message wakes one.
final class TopicWatch {
    private static final long POLL_MILLIS = 2500;
    private static final int FOLLOWERS = 2;
    /// So often a broker name may say that it has something when there is nothing to get, as when another consumer was
    /// quicker. Then it is asked after a pause.
    private static final int MISSES = 3;

    private static final long PAUSE_MILLIS = 100;
    /// A broker name that refuses is asked again after this time.
    private static final long REFUSED_MILLIS = 1000;

    /// Knowledge of one broker name. `isAsked`: it will say when it has something, and until then it has nothing.
    private static final class Place {
        private boolean isAsked;
        private int misses;
    }

    private final BrokerCalls broker;
    private final EventExecutor timer;
    private final Consumer<TopicWatch> whenEmpty;
    private final Map<String, Place> places = new HashMap<>();
    private final ArrayDeque<RovingReceive> waiting = new ArrayDeque<>();

    TopicWatch(BrokerCalls broker, EventExecutor timer, Consumer<TopicWatch> whenEmpty) {
        this.broker = broker;
        this.timer = timer;
        this.whenEmpty = whenEmpty;
    }

    void enter(RovingReceive receive) {
        // The cluster may have got a broker name.
        for (var name : broker.brokerNames()) places.computeIfAbsent(name, _ -> new Place());
        missed(receive, receive.wish().broker());
    }

    private void missed(RovingReceive receive, String name) {
        var place = places.get(name);
        if (place != null && !place.isAsked) {
            place.isAsked = true;
            long pause = ++place.misses > MISSES ? PAUSE_MILLIS : 0;
            askAfter(pause, name, receive);
        }
        goOn(receive);
    }

    /// Looks at a broker name of which nothing is known, or waits.
    private void goOn(RovingReceive receive) {
        if (receive.isOver()) return;
        var next = places.entrySet().stream()
                .filter(place -> !place.getValue().isAsked)
                .map(Map.Entry::getKey)
                .findFirst();
        next.ifPresentOrElse(name -> look(receive, name), () -> waiting.add(receive));
    }

    private void look(RovingReceive receive, String name) {
        receive.look(
                name,
                isFound -> timer.execute(() -> {
                    if (isFound) found(name);
                    else missed(receive, name);
                }));
    }

    private void found(String name) {
        var place = places.get(name);
        if (place != null) place.misses = 0;
        wake(name, FOLLOWERS);
    }

    private void wake(String name, int most) {
        for (int woken = 0; woken < most && !waiting.isEmpty(); ) {
            var receive = waiting.remove();
            if (receive.isOver()) continue;
            look(receive, name);
            woken++;
        }
    }

    private void askAfter(long pauseMillis, String name, RovingReceive asker) {
        if (pauseMillis == 0) ask(name, asker);
        else {
            var _ = timer.schedule(() -> ask(name, asker), pauseMillis, TimeUnit.MILLISECONDS);
        }
    }

    /// On behalf of one who waits: the answer is good for all.
    private void ask(String name, RovingReceive asker) {
        var wish = asker.wish();
        var fields = Fields.builder()
                .add("consumerGroup", wish.group())
                .add("topic", wish.topic())
                .add("queueId", -1)
                .add("pollTime", POLL_MILLIS)
                .add("bornTime", 0)
                .add("bname", name)
                .build();
        broker.ask(
                wish.caller().afterwards(),
                name,
                new Question(RequestCode.NOTIFICATION, fields, Response.NO_BODY),
                answer -> timer.execute(() -> told(name, answer)));
    }

    private void told(String name, Optional<Frame> answer) {
        var place = places.get(name);
        if (place == null) return;
        boolean isServed = answer.isPresent()
                && answer.get().code() == ResponseCode.SUCCESS
                && !isTrue(answer.get(), "pollingFull");
        boolean hasSome = isServed && isTrue(answer.get(), "hasMsg");
        waiting.removeIf(RovingReceive::isOver);
        if (hasSome || waiting.isEmpty()) {
            place.isAsked = false;
            wake(name, 1);
        } else {
            place.misses = 0;
            askAfter(isServed ? 0 : REFUSED_MILLIS, name, waiting.getFirst());
        }
        if (waiting.isEmpty() && places.values().stream().noneMatch(each -> each.isAsked)) whenEmpty.accept(this);
    }

    private static boolean isTrue(Frame answer, String field) {
        return "true".equals(answer.fields().get(field));
    }
}
