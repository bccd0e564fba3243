// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.dispatch.quota.QuotaEntities.Entity;
import io.trijet.dispatch.quota.QuotaEntities.Violation;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.Request;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Principal;
import io.trijet.shard.state.SettingsTable;
import io.trijet.shard.state.SharedCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Enforces the quotas of users, clients, topics and consumer groups (Kafka: `ClientQuotaManager`). Thread-safe.
///
/// Called once for each client request, on the node where it enters. Rates are counted per shard, so they do not depend
/// on which nodes are leaders. A client above a quota is throttled, and rejected once the delay would exceed the time
/// that clients wait.
public final class Quotas {
    static final int MAX_USAGES = 30_000;
    /// The pseudo shard number for quotas that apply to the whole node.
    private static final int NODE = -1;

    private final Clock clock;
    private final Lane lane;
    private final ThrottleQueue held;
    private final Usages usages;
    private final CountedConnections counted;
    private final ClientNames clients;
    private final QuotaViolations violations;
    private final QuotaRejections rejections;
    private final SendQuotas sends;
    private final PullQuotas pulls;
    private volatile QuotaTable table = QuotaTable.EMPTY;
    /// The settings from which `table` was built. Owned by the lane.
    private @Nullable SettingsTable read;

    /// A request whose quotas are being checked, with its target shard. `group` is null for a send.
    private record Candidate(
            ArrivedRequest request, String topic, @Nullable String group, int shard) {}

    /// Creates an instance without quotas. Throttled requests and responses resume on `lane`.
    public Quotas(Supplier<List<String>> shards, Environment environment, Lane lane) {
        this.lane = lane;
        clock = environment.clock();
        usages = new Usages(MAX_USAGES, environment.memory(), clock.nanos(), environment.tuning());
        held = new ThrottleQueue(lane, clock, environment.memory().open(MemoryHolder.THROTTLED), environment.tuning());
        counted = new CountedConnections(usages::closed);
        clients = new ClientNames(lane);
        violations = new QuotaViolations(environment.meter(), clock.nanos());
        rejections = new QuotaRejections(shards, held, violations, clock);
        sends = new SendQuotas(held, violations, clock);
        pulls = new PullQuotas(held, violations, clock);
    }

    /// Subscribes to the quotas in the replicated settings. Must be called before the node starts.
    public void follow(SharedCatalog catalog) {
        catalog.listen(() -> set(catalog.published().settings()));
    }

    /// Applies new quotas immediately, including to requests delayed by the old ones. Called on the lane.
    private void set(SettingsTable settings) {
        if (held.isClosed() || settings.equals(read)) return;
        read = settings;
        boolean hadQuotas = !table.isEmpty();
        table = new QuotaTable(settings);
        if (hadQuotas) held.release();
    }

    /// Resumes all delayed requests and responses, and stops throttling. Called before the node stops.
    public void close() {
        table = QuotaTable.EMPTY;
        held.close();
    }

    /// Records the client id of a connection.
    public void heartbeat(String clientId, Connection connection) {
        clients.onHeartbeat(clientId, connection);
    }

    /// Returns the quota violations since this node started.
    public QuotaViolations violations() {
        return violations;
    }

    /// Returns whether no quotas are set, in which case callers can skip `admit`.
    public boolean isEmpty() {
        return table.isEmpty();
    }

    /// Applies the quotas to a request, which is then passed on, delayed or rejected. A request that may proceed at
    /// once goes to `onward` during this call. A delayed pull or pop goes to `later` when its delay ends, on the
    /// lane. Pulls and pops are copied, because they may outlive their frame.
    public void admit(
            ArrivedRequest request, int shard, Consumer<ArrivedRequest> onward, Consumer<ArrivedRequest> later) {
        switch (request.content()) {
            case Request.Send send -> send(send, new Candidate(request, send.topic(), null, shard), onward);
            case Request.Pull pull ->
                pull(
                        new Candidate(request.own(), pull.topic(), pull.group(), shard),
                        pulls.deadlineNanos(pull),
                        onward,
                        later);
            case Request.Pop pop ->
                pull(
                        new Candidate(request.own(), pop.topic(), pop.group(), shard),
                        pulls.deadlineNanos(pop),
                        onward,
                        later);
            default -> onward.accept(request);
        }
    }

    private void send(Request.Send send, Candidate candidate, Consumer<ArrivedRequest> onward) {
        var entities = entities(candidate);
        var rejection = tooManyConnections(entities, candidate.request).or(() -> sends.take(entities, send));
        if (rejection.isPresent()) rejections.reject(candidate.request, candidate.shard, rejection.get());
        else onward.accept(sends.slowed(entities, candidate.request));
    }

    private void pull(
            Candidate candidate, long deadlineNanos, Consumer<ArrivedRequest> onward, Consumer<ArrivedRequest> later) {
        var entities = entities(candidate);
        var rejection = tooManyConnections(entities, candidate.request);
        if (rejection.isPresent()) {
            rejections.reject(candidate.request, candidate.shard, rejection.get());
            return;
        }
        if (entities.isEmpty()) {
            onward.accept(candidate.request);
            return;
        }
        pulls.check(entities, candidate.request, deadlineNanos, new PullQuotas.Outcome() {
            @Override
            public void serve(ArrivedRequest counted) {
                onward.accept(counted);
            }

            // Checks the pull against the current quotas, as if it had just arrived.
            @Override
            public void recheck() {
                var again = new Candidate(
                        candidate.request.heldUntil(clock.nanos()), candidate.topic, candidate.group, candidate.shard);
                pull(again, deadlineNanos, later, later);
            }

            @Override
            public void reject(Violation violation) {
                rejections.reject(candidate.request, candidate.shard, violation);
            }
        });
    }

    private QuotaEntities entities(Candidate candidate) {
        var quotas = table;
        var entities = new ArrayList<Entity>(4);
        add(entities, quotas, Kind.USER, candidate.request.user(), candidate.shard);
        add(entities, quotas, Kind.CLIENT, clientId(candidate.request), candidate.shard);
        add(entities, quotas, Kind.TOPIC, candidate.topic, candidate.shard);
        add(entities, quotas, Kind.GROUP, candidate.group, candidate.shard);
        // A connection's listeners may keep the result, and the group's name is not validated yet.
        var group = candidate.group;
        return new QuotaEntities(
                entities, group == null || group.length() > SettingScope.MAX_NAME_CHARS ? null : group);
    }

    private @Nullable String clientId(ArrivedRequest request) {
        return request.principal().map(Principal::clientId).orElseGet(() -> clients.of(request.connection()));
    }

    private void add(List<Entity> entities, QuotaTable quotas, Kind kind, @Nullable String name, int shard) {
        if (name == null) return;
        // Clients choose their names. Overlong names share the entry of `*`, so that they are not retained.
        var who = new SettingScope(kind, name.length() > SettingScope.MAX_NAME_CHARS ? SettingScope.ALL : name);
        var limits = quotas.of(who);
        if (limits != null) entities.add(new Entity(who, limits, usages.of(who, shard, clock.nanos())));
    }

    private Optional<Violation> tooManyConnections(QuotaEntities entities, ArrivedRequest request) {
        return entities.all().stream()
                .filter(entity -> entity.limits().of(QuotaKind.CONNECTIONS) != QuotaKind.UNLIMITED)
                .filter(entity -> !isConnected(entity, request))
                .map(entity -> new Violation(entity, QuotaKind.CONNECTIONS, 0, entities.group()))
                .findFirst();
    }

    private boolean isConnected(Entity entity, ArrivedRequest request) {
        long now = clock.nanos();
        var open = usages.of(entity.who(), NODE, now).connections();
        var address = request.remote();
        return switch (open.touch(address, entity.limits().of(QuotaKind.CONNECTIONS), now)) {
            case KNOWN -> true;
            case TOO_MANY -> false;
            case NEW -> {
                request.principal()
                        .ifPresentOrElse(
                                sender -> counted.add(
                                        sender.connection(),
                                        address,
                                        open,
                                        closed -> sender.connection().add(lane, closed)),
                                () -> counted.add(
                                        request.connection(),
                                        address,
                                        open,
                                        closed -> request.connection().onClosed(lane, closed)));
                yield true;
            }
        };
    }
}
