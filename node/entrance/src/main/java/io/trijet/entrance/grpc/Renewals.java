// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.json.Json;
import io.trijet.shard.state.Catalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps the messages that this node sent to push consumers invisible while these work on them (RocketMQ:
/// `DefaultReceiptHandleManager`). Any thread.
///
/// The node that served the receive renews, for as long as the consumer is alive: it receives here, or it is registered
/// in its group at any node. A renewal keeps the receipt handle, so the consumer can acknowledge at any node; the next
/// renewal then finds the handle spent, and is the last.
final class Renewals {
    private static final long TICK_SECONDS = 1;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    /// After this time a released message is visible to other consumers.
    private static final long RELEASED_MILLIS = 1000;

    /// Consumers with the same key share one request for the members of their group.
    private record Lookup(String user, String group) {}

    private final BrokerCalls calls;
    private final Supplier<Catalog> catalog;
    private final EventExecutor timer;
    /// The lists are immutable. Messages are added, and holders removed, only inside this map's atomic operations.
    private final Map<ClientKey, List<Holder>> holders = new ConcurrentHashMap<>();

    Renewals(BrokerCalls calls, Supplier<Catalog> catalog, EventExecutor timer) {
        this.calls = calls;
        this.catalog = catalog;
        this.timer = timer;
        var _ = timer.scheduleAtFixedRate(this::tick, TICK_SECONDS, TICK_SECONDS, TimeUnit.SECONDS);
    }

    // ---- what consumers do

    /// The first invisible time of a message for a push consumer of this group. An ordered consumer works on many
    /// messages one after the other, and none may come to it a second time meanwhile.
    long givenMillis(String group) {
        var known = catalog.get().whole().group(group);
        return known != null && known.orderly() ? HeldMessages.RENEWED_MILLIS : Receiving.GIVEN_MILLIS;
    }

    /// The consumer asks a broker name for more messages. If it has come back on another connection, what may not have
    /// reached it on the closed one is released at once.
    void asked(Caller caller, String group, String topic, String broker) {
        for (var holder : holdersOf(caller.client())) {
            if (holder.isReplacedBy(caller, group)) releaseUnconfirmed(holder);
            if (!holder.isOf(caller, group)) continue;
            holder.received(caller, nanos());
            holder.messages().asked(topic, broker);
        }
    }

    /// The message is about to be sent to the consumer.
    void hold(Caller caller, Held message) {
        long now = nanos();
        holders.compute(caller.client(), (_, known) -> {
            var all = known == null ? List.<Holder>of() : known;
            var holder = all.stream()
                    .filter(each -> each.isOf(caller, message.group()))
                    .findFirst()
                    .orElseGet(() -> new Holder(caller, message.group(), now));
            holder.messages().add(message, now);
            return all.contains(holder)
                    ? all
                    : Stream.concat(all.stream(), Stream.of(holder)).toList();
        });
    }

    /// The consumer acknowledges the message or sets its invisible time itself.
    void forget(Caller caller, Held message) {
        for (var holder : holdersOf(caller.client())) holder.messages().remove(message);
    }

    /// The message did not reach the consumer: it is soon visible again, and the attempt does not count.
    void release(Caller caller, Held message) {
        forget(caller, message);
        change(caller.afterwards(), message, RELEASED_MILLIS, true, _ -> {});
    }

    /// The consumer has shut down: its messages are soon visible again.
    void releaseAll(ClientKey client) {
        holdersOf(client).forEach(this::releaseAll);
    }

    void renew(Caller caller, Held message, Consumer<Optional<Frame>> whenKnown) {
        change(caller, message, HeldMessages.RENEWED_MILLIS, false, whenKnown);
    }

    // ---- every second

    private void tick() {
        long now = nanos();
        var lookups = new HashMap<Lookup, List<Holder>>();
        holders.forEach((client, all) -> {
            for (var holder : all) {
                holder.observeConnection(now);
                for (var message : holder.messages().toRenew(now)) renew(holder, message);
                if (!holder.needsLookup(now)) continue;
                if (holder.messages().isEmpty()) removeIfEmpty(client, holder);
                else
                    lookups.computeIfAbsent(new Lookup(client.user(), holder.group()), _ -> new ArrayList<>())
                            .add(holder);
            }
        });
        lookups.values().forEach(this::lookUp);
    }

    private void renew(Holder holder, Held message) {
        renew(holder.caller(), message, answer -> {
            int code = answer.map(Frame::code).orElse(ResponseCode.SERVICE_NOT_AVAILABLE);
            if (code == ResponseCode.NO_MESSAGE) holder.messages().remove(message); // The handle is spent.
            else if (code != ResponseCode.SUCCESS) holder.messages().tryAgain(message, nanos() + RETRY_NANOS);
        });
    }

    private void removeIfEmpty(ClientKey client, Holder holder) {
        holders.computeIfPresent(client, (_, all) -> {
            if (!holder.messages().isEmpty()) return all;
            var others = all.stream().filter(each -> !each.equals(holder)).toList();
            return others.isEmpty() ? null : others;
        });
    }

    /// Asks this node for the members of the holders' group. It knows the registrations of all nodes.
    private void lookUp(List<Holder> ofGroup) {
        var first = ofGroup.getFirst();
        var fields = Fields.of("consumerGroup", first.group());
        var question = new Question(RequestCode.GET_CONSUMER_LIST_BY_GROUP, fields, Response.NO_BODY);
        calls.askCluster(first.caller(), question, answer -> {
            if (BrokerCalls.isWorthAnother(answer)) return; // Unknown is not absent.
            var members = members(answer.orElseThrow());
            for (var holder : ofGroup)
                judge(holder, members.contains(holder.caller().clientId()));
        });
    }

    /// The broker answers with an error if the group has no members.
    private static Set<String> members(Frame answer) {
        return answer.code() == ResponseCode.SUCCESS
                ? Set.copyOf(NameList.fromJson("consumerIdList", Json.read(answer.body()))
                        .names())
                : Set.of();
    }

    /// A living consumer whose connection has closed loses what may not have reached it. Nobody would get these
    /// messages for hours if they were renewed.
    private void judge(Holder holder, boolean isMember) {
        long now = nanos();
        if (isMember) holder.seen(now);
        if (holder.isGone(now)) releaseAll(holder);
        else if (isMember && holder.isLongClosed(now)) releaseUnconfirmed(holder);
    }

    private void releaseUnconfirmed(Holder holder) {
        for (var message : holder.messages().takeUnconfirmed()) release(holder.caller(), message);
    }

    /// The attempt counts: a message that kills its consumers must reach the dead-letter queue.
    private void releaseAll(Holder holder) {
        for (var message : holder.messages().takeAll())
            change(holder.caller(), message, RELEASED_MILLIS, false, _ -> {});
    }

    /// The message keeps its handle. If this fails, the message comes again when its time is over.
    private void change(
            Caller caller, Held message, long invisibleMillis, boolean isUntried, Consumer<Optional<Frame>> whenKnown) {
        var fields = message.fields()
                .add("invisibleTime", invisibleMillis)
                .add("trijetSameHandle", true)
                .add("suspend", isUntried)
                .build();
        calls.ask(
                caller,
                message.handle().broker(),
                new Question(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, fields, Response.NO_BODY),
                whenKnown);
    }

    private List<Holder> holdersOf(ClientKey client) {
        return holders.getOrDefault(client, List.of());
    }

    private long nanos() {
        return timer.ticker().nanoTime();
    }
}
