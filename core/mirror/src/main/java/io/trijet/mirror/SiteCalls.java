// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.edit.client.AdminDialect;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.message.MalformedMessageException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Routes requests to the name servers of one cluster and to the leaders of its broker names. It looks up leaders on
/// demand, and evicts a cached leader after a failure.
final class SiteCalls {
    static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long NAME_SERVER_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();
    /// The maximum number of broker names that are cached as unknown to the name servers. They come from untrusted
    /// message properties.
    private static final int MAX_UNLISTED = 1_000;

    private final MirrorSite site;
    private final Function<ClusterInfo, List<BrokerAddresses>> chosen;
    private final Function<Frame, AdminDialect> dialectOf;
    private final SortedMap<String, Address> leaders = new TreeMap<>();
    private CompletableFuture<List<String>> brokerNamesQuery = completedFuture(List.of());
    private int nameServer;
    private AdminDialect dialect = AdminDialect.VERSION_4;
    /// Every broker name that a name server has ever reported.
    private final Set<String> listed = new HashSet<>();

    /// Broker names that were looked up but that no name server reported. `listed` takes precedence if one appears
    /// later.
    private final Set<String> unlisted = new HashSet<>();

    /// Decodes a response, and may throw the decoders' exceptions for malformed input.
    interface Reading<T> {
        T of(Frame response);
    }

    SiteCalls(MirrorSite site) {
        this(site, ClusterInfo::ownBrokers, AdminDialect::of);
    }

    private SiteCalls(
            MirrorSite site,
            Function<ClusterInfo, List<BrokerAddresses>> chosen,
            Function<Frame, AdminDialect> dialectOf) {
        this.site = site;
        this.chosen = chosen;
        this.dialectOf = dialectOf;
    }

    /// Returns an instance that addresses all brokers except `others`. Used when two clusters share name servers.
    /// It uses RocketMQ 4's admin protocol, because shared name servers do not reveal the brokers' version.
    static SiteCalls toAllBut(Set<String> others, MirrorSite site) {
        return new SiteCalls(
                site,
                info -> info.brokers().stream()
                        .filter(broker -> !others.contains(broker.brokerName()))
                        .toList(),
                _ -> AdminDialect.VERSION_4);
    }

    List<Address> nameServers() {
        return site.nameServers();
    }

    /// Fetches all broker names from a name server, including those without a leader.
    CompletableFuture<List<String>> brokerNames() {
        if (brokerNamesQuery.isDone())
            brokerNamesQuery = queryNameServers(nameServers().size());
        return brokerNamesQuery;
    }

    private CompletableFuture<List<String>> queryNameServers(int left) {
        var asked = nameServer(currentNameServer(), RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE, response -> {
            dialect = dialectOf.apply(response);
            return learn(ClusterInfo.fromJson(Json.read(response.body())));
        });
        return Steps.orElse(asked, failure -> {
            turnToNextNameServer();
            return left > 1 ? queryNameServers(left - 1) : CompletableFuture.failedFuture(failure);
        });
    }

    /// Returns the admin protocol variant of the name server that last responded to `brokerNames`.
    AdminDialect dialect() {
        return dialect;
    }

    /// Returns whether any name server response so far has listed the broker name.
    boolean wasListed(String broker) {
        return listed.contains(broker);
    }

    /// Returns whether any name server has ever listed the broker name. A single response is not enough: it may be
    /// stale, and RocketMQ omits a broker that is down.
    CompletableFuture<Boolean> hasBroker(String broker) {
        if (listed.contains(broker) || unlisted.contains(broker)) return completedFuture(listed.contains(broker));
        return survey().thenApply(_ -> {
            if (!listed.contains(broker) && unlisted.size() < MAX_UNLISTED) unlisted.add(broker);
            return listed.contains(broker);
        });
    }

    private CompletableFuture<Void> survey() {
        return Steps.all(nameServers(), address -> Steps.orElse(list(address), _ -> completedFuture(false)))
                .thenAccept(answered -> {
                    if (2 * Collections.frequency(answered, true) < answered.size())
                        throw new SiteException(SiteException.Kind.UNREACHABLE, "most name servers do not respond");
                });
    }

    private CompletableFuture<Boolean> list(Address address) {
        return nameServer(address, RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE, response -> {
            for (var broker : chosen.apply(ClusterInfo.fromJson(Json.read(response.body()))))
                listed.add(broker.brokerName());
            return true;
        });
    }

    /// Returns the name server that is currently queried for leaders.
    Address currentNameServer() {
        return nameServers().get(nameServer);
    }

    private void turnToNextNameServer() {
        nameServer = (nameServer + 1) % nameServers().size();
    }

    private List<String> learn(ClusterInfo info) {
        leaders.clear();
        var brokers = chosen.apply(info);
        for (var broker : brokers) {
            listed.add(broker.brokerName());
            var leader = broker.addresses().get(0L);
            if (leader != null) leaders.put(broker.brokerName(), Address.parse(leader));
        }
        if (leaders.isEmpty()) throw new SiteException(SiteException.Kind.BUSY, "no broker name has a leader");
        if (leaders.size() < brokers.size()) turnToNextNameServer();
        return brokers.stream().map(BrokerAddresses::brokerName).sorted().toList();
    }

    <T> CompletableFuture<T> nameServer(Address address, int code, Fields fields, Reading<T> reading) {
        return send(
                address,
                new MirrorLink.Call(code, fields, Response.NO_BODY, NAME_SERVER_TIMEOUT_NANOS),
                Set.of(),
                reading);
    }

    /// Sends a request without a body to a shard's leader, adding the field `bname`.
    <T> CompletableFuture<T> leader(String broker, int code, Fields.Builder fields, Reading<T> reading) {
        return leader(
                broker,
                new MirrorLink.Call(code, fields.add("bname", broker).build(), Response.NO_BODY, TIMEOUT_NANOS),
                Set.of(),
                reading);
    }

    /// Sends a request to a shard's leader. Responses with one of the `expected` codes are decoded like a success.
    <T> CompletableFuture<T> leader(String broker, MirrorLink.Call call, Set<Integer> expected, Reading<T> reading) {
        return toLeader(broker, leader -> send(leader, call, expected, reading));
    }

    /// Sends a request to a shard's leader, and returns the response whatever its code.
    CompletableFuture<Response> anyResponse(String broker, MirrorLink.Call call) {
        return toLeader(broker, leader -> site.link().send(leader, call).thenApply(Response::of));
    }

    private <T> CompletableFuture<T> toLeader(String broker, Function<Address, CompletableFuture<T>> request) {
        var known = leaders.containsKey(broker) ? Steps.done() : brokerNames();
        return known.thenCompose(_ -> {
            var leader = leaders.get(broker);
            if (leader == null) throw new SiteException(SiteException.Kind.BUSY, "no leader for " + broker);
            return Steps.orElse(request.apply(leader), failure -> {
                if (failure.kind() != SiteException.Kind.NOT_FOUND) leaders.remove(broker, leader);
                throw failure;
            });
        });
    }

    private <T> CompletableFuture<T> send(Address to, MirrorLink.Call call, Set<Integer> expected, Reading<T> reading) {
        return site.link().send(to, call).thenApply(response -> {
            if (response.code() != ResponseCode.SUCCESS && !expected.contains(response.code()))
                throw SiteException.of(to, call.code(), response);
            try {
                return reading.of(response);
            } catch (MalformedJsonException | MalformedMessageException | IllegalArgumentException e) {
                throw new SiteException(
                        SiteException.Kind.REFUSED,
                        "the response from " + to + " to request " + call.code() + " is malformed: " + e.getMessage());
            }
        });
    }

    static long number(Frame response, String field) {
        return Long.parseLong(String.valueOf(response.fields().get(field)));
    }
}
