// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import io.trijet.broker.BrokerNode;
import io.trijet.config.RegistrationSettings;
import io.trijet.environment.Address;
import io.trijet.environment.Meter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/// Keeps all broker names of this node registered with all name servers of `register-with`. A hung name server does not
/// delay the others.
public final class Registrations implements AutoCloseable {
    /// The timeout for unregistering at shutdown. A name server that does not respond in time still notices that
    /// the connection closes.
    private static final Duration STOP = Duration.ofSeconds(1);

    private record Trouble(Address nameServer, String why) {}

    private final RegistrationSettings settings;
    private final Meter meter;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final List<RegistrationLink> links = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    public Registrations(RegistrationSettings settings, Meter meter) {
        this.settings = settings;
        this.meter = meter;
    }

    /// Registers the named shard with the external name servers, and keeps it registered. Does nothing if none are
    /// configured.
    public void start(BrokerNode node, String broker) {
        for (var nameServer : settings.nameServers()) {
            var source = new RegistrationSource(node.config(), node, broker);
            var link = new RegistrationLink(source, nameServer, settings.identity(), meter, stop);
            links.add(link);
            threads.add(Thread.ofVirtual()
                    .name("register-" + broker + "-" + nameServer)
                    .start(link));
        }
    }

    /// Returns warnings about the broker names that could not be registered. Thread-safe.
    public List<String> warnings() {
        var names = new LinkedHashMap<Trouble, List<String>>();
        for (var link : links)
            link.trouble()
                    .ifPresent(why -> names.computeIfAbsent(new Trouble(link.nameServer(), why), _ -> new ArrayList<>())
                            .add(link.broker()));
        return names.entrySet().stream()
                .map(entry -> "not registered with name server "
                        + entry.getKey().nameServer() + ": " + String.join(", ", entry.getValue()) + ": "
                        + entry.getKey().why())
                .toList();
    }

    /// Unregisters everything, so that clients learn with their next route update that this node is gone.
    /// Idempotent.
    @Override
    public void close() {
        stop.countDown();
        long end = System.nanoTime() + STOP.toNanos();
        try {
            for (var thread : threads) thread.join(Duration.ofNanos(Math.max(1, end - System.nanoTime())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.forEach(Thread::interrupt);
    }
}
