// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.environment.Meter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.runtime.metrics.ServerMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one broker name registered with one name server, over a dedicated connection. When a connection closes the
/// name server drops its broker at once, but only one broker if several share the connection.
///
/// Runs on a dedicated thread, which may block on the name server and owns everything except `trouble`.
final class RegistrationLink implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationLink.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CHANGES = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofSeconds(3);
    /// The interval between checks that the name server still lists this broker, and no foreign broker under its
    /// name.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /// The interval between re-registrations. A name server drops a broker after 120 s without one.
    private static final Duration REFRESH = Duration.ofSeconds(20);

    private final RegistrationSource source;
    private final Address nameServer;
    private final CallerIdentity identity;
    private final Meter meter;
    private final CountDownLatch stop;
    private Optional<BrokerRegistration> reported = Optional.empty();
    private long version;
    private long versionMillis;
    private long checkedNanos;
    private long registeredNanos;
    private volatile Optional<String> trouble = Optional.empty();

    RegistrationLink(
            RegistrationSource source, Address nameServer, CallerIdentity identity, Meter meter, CountDownLatch stop) {
        this.source = source;
        this.nameServer = nameServer;
        this.identity = identity;
        this.meter = meter;
        this.stop = stop;
    }

    String broker() {
        return source.broker();
    }

    Address nameServer() {
        return nameServer;
    }

    /// Returns why the broker name is not registered; empty if it is, or is about to be. Thread-safe.
    Optional<String> trouble() {
        return trouble;
    }

    @Override
    public void run() {
        try {
            do {
                runSession();
            } while (!isStopped(RETRY));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // Unregistering timed out at shutdown.
        }
    }

    private boolean isStopped(Duration within) throws InterruptedException {
        return stop.await(within.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Connects and maintains the registration until the connection fails or the node stops.
    private void runSession() throws InterruptedException {
        reported = Optional.empty();
        try (var client = RemotingClient.connect(nameServer, TIMEOUT, identity)) {
            do {
                maintain(client);
            } while (!isStopped(CHANGES));
            unregister(client);
        } catch (IOException | MalformedJsonException e) {
            meter.add(ServerMetric.REGISTRATIONS_FAILED, 1);
            fail(String.valueOf(e.getMessage()));
        }
    }

    private void maintain(RemotingClient client) throws IOException {
        var wanted = source.now();
        if (wanted.isEmpty()) {
            unregister(client);
            return;
        }
        long now = System.nanoTime();
        boolean hasChanged = trouble.isEmpty() && !wanted.equals(reported);
        if (!hasChanged && now - checkedNanos < CHECK_INTERVAL.toNanos()) return;
        checkedNanos = now;
        var seen = ClusterInfo.fromJson(
                Json.read(call(client, RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE, Response.NO_BODY)
                        .body()));
        var foreignBroker = RegistrationRule.foreignBroker(seen, broker(), source.ownAddresses());
        if (foreignBroker.isPresent()) {
            unregister(client);
            fail("a broker of another cluster, at " + foreignBroker.get()
                    + ", is registered under this name: choose other broker"
                    + " names for this cluster (groups), or remove that broker");
            return;
        }
        boolean isDue = now - registeredNanos >= REFRESH.toNanos();
        if (!wanted.equals(reported) || isDue || !RegistrationRule.isKnown(seen, wanted.get()))
            register(client, wanted.get(), seen);
    }

    private void register(RemotingClient client, BrokerRegistration wanted, ClusterInfo seen) throws IOException {
        if (!reported.equals(Optional.of(wanted))) {
            version++;
            versionMillis = System.currentTimeMillis();
        }
        var answer = client.call(RequestCode.REGISTER_BROKER, wanted.fields(), wanted.body(version, versionMillis));
        // A name server that rejects registrations but lists this broker name at our addresses is one of our
        // nodes.
        if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                && seen.ownBrokers().stream()
                        .anyMatch(known -> known.brokerName().equals(broker())))
            throw new IOException("it is a node of this cluster: remove it from register-with");
        require(RequestCode.REGISTER_BROKER, answer);
        registeredNanos = System.nanoTime();
        boolean isOther = reported.isEmpty() || reported.get().id() != wanted.id();
        reported = Optional.of(wanted);
        trouble = Optional.empty();
        if (isOther)
            LOG.info(
                    "registered broker={} name-server={} address={} id={} term={} topics={}",
                    broker(),
                    nameServer,
                    wanted.address(),
                    wanted.id(),
                    wanted.term(),
                    wanted.topics().size());
    }

    private void unregister(RemotingClient client) throws IOException {
        if (reported.isEmpty()) return;
        call(client, RequestCode.UNREGISTER_BROKER, reported.get().identity(), Response.NO_BODY);
        reported = Optional.empty();
        LOG.info("unregistered broker={} name-server={}", broker(), nameServer);
    }

    private static Frame call(RemotingClient client, int code, Fields fields, MemorySegment body) throws IOException {
        return require(code, client.call(code, fields, body));
    }

    private static Frame require(int code, Frame answer) throws IOException {
        if (answer.code() != ResponseCode.SUCCESS)
            throw new IOException(
                    "it responded to request " + code + " with code " + answer.code() + ": " + answer.remark());
        return answer;
    }

    /// Records why the registration failed, and logs the reason if it has changed.
    private void fail(String why) {
        var now = Optional.of(why);
        if (!now.equals(trouble)) LOG.warn("not registered broker={} name-server={}: {}", broker(), nameServer, why);
        trouble = now;
    }
}
