// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.foreign;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Connection;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RegistrationRequest;
import io.trijet.protocol.RegistrationRequest.RegisterBroker;
import io.trijet.protocol.RegistrationRequest.Replica;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.BoundedResponses;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandler;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateMachine;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the registrations of brokers of other clusters (RocketMQ: `namesrv.processor.DefaultRequestProcessor`), and
/// removes brokers that are gone. Rejects all registrations unless `foreign-brokers` is set.
///
/// Owned by the first shard's lane.
public final class ForeignRegistration implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignRegistration.class);

    private final ShardContext context;
    private final StateMachine machine;
    private final ForeignBrokers brokers;
    private final boolean isOn;
    /// The connections that have a close listener.
    private final Set<Connection> watched = new HashSet<>();

    public ForeignRegistration(ShardContext context, StateMachine machine, ForeignBrokers brokers) {
        this.context = context;
        this.machine = machine;
        this.brokers = brokers;
        isOn = context.config().settings().nameServer().foreignBrokers();
    }

    @Override
    public void install(RequestHandlers handlers) {
        on(handlers, RegisterBroker.class, this::register);
        on(handlers, RegistrationRequest.UnregisterBroker.class, (request, exchange) -> {
            brokers.unregister(request.replica());
            LOG.info("foreign broker unregistered broker={}", request.replica());
            exchange.answer(Response.ok());
        });
        on(handlers, RegistrationRequest.QueryDataVersion.class, this::version);
        on(handlers, RegistrationRequest.BrokerHeartbeat.class, (request, exchange) -> {
            brokers.touch(request.broker(), request.address());
            exchange.answer(Response.ok());
        });
        on(handlers, RegistrationRequest.RegisterTopic.class, (request, exchange) -> {
            brokers.setQueues(request.topic(), request.route().queues());
            exchange.answer(Response.ok());
        });
    }

    private <R> void on(RequestHandlers handlers, Class<R> request, RequestHandler<R> handler) {
        handlers.on(request, (content, exchange) -> {
            if (isOn) handler.handle(content, exchange);
            else
                exchange.reject(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        "brokers of other clusters cannot register here: set foreign-brokers = true to allow it");
        });
    }

    private void register(RegisterBroker request, Exchange exchange) {
        var replica = request.replica();
        boolean isNew = brokers.version(replica).isEmpty();
        var rejection = brokers.register(request, exchange.connection());
        if (rejection.isPresent()) {
            context.meter().add(BrokerMetric.FOREIGN_BROKERS_REFUSED, 1);
            exchange.answer(rejection.get());
            return;
        }
        watch(exchange.connection());
        if (isNew)
            LOG.info(
                    "foreign broker registered broker={} topics={}",
                    replica,
                    request.topics().topics().size());
        exchange.answer(response(replica));
    }

    private void watch(Connection connection) {
        if (!watched.add(connection)) return;
        connection.onClosed(context.lane(), () -> {
            watched.remove(connection);
            lost(brokers.closed(connection), "its connection closed");
        });
    }

    /// Returns the response fields with the master's addresses, which a slave needs to replicate.
    private Fields master(Replica replica) {
        var master = brokers.master(replica.broker());
        if (replica.id() == 0 || master.isEmpty()) return Fields.NONE;
        return Fields.of(
                "masterAddr",
                master.get().address(),
                "haServerAddr",
                master.get().haAddress());
    }

    /// Returns the response to an accepted registration, with the topics that the broker must mark as ordered. If
    /// they do not fit, returns an error, because no table means that there are none. The registration stays, so
    /// that the broker keeps its routes.
    private Response response(Replica replica) {
        var ordered = machine.state().keyValues(Names.ORDERED_TOPICS_NAMESPACE);
        if (ordered.isEmpty()) return Response.ok(master(replica));
        var table = new BoundedResponses(context)
                .encode(new KvTable(ordered).toJson(), "delete unused entries of " + Names.ORDERED_TOPICS_NAMESPACE);
        return table.code() == ResponseCode.SUCCESS ? Response.ok(master(replica), table.body()) : table;
    }

    private void version(RegistrationRequest.QueryDataVersion request, Exchange exchange) {
        var known = brokers.version(request.replica());
        boolean isChanged = !known.filter(request.version()::equals).isPresent();
        var fields = Fields.of("changed", Boolean.toString(isChanged));
        exchange.answer(Response.ok(fields, known.map(DataVersion::encode).orElse(Response.NO_BODY)));
    }

    @Override
    public void everySecond() {
        if (!isOn) return;
        lost(brokers.expire(), "its heartbeat timed out");
        context.meter().set(BrokerMetric.FOREIGN_BROKERS, brokers.processCount());
    }

    private void lost(List<String> names, String why) {
        if (names.isEmpty()) return;
        context.meter().add(BrokerMetric.FOREIGN_BROKERS_LOST, names.size());
        LOG.warn("foreign brokers lost names={} reason=\"{}\"", names, why);
    }
}
