// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.tools.wire.ClientTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.producer.DefaultMQProducer;

/// The `main` of an application's process. Arguments: its name, the name servers, the gRPC endpoints, and its ledger
/// file.
///
/// It reads commands from its standard input: `start ROLE`, `stop NAME` and `calm`. On SIGTERM it shuts its clients
/// down cleanly. It exits at once if its input closes, which happens when the parent process dies for any reason.
public final class ApplicationProgram {
    private final ApplicationContext context;
    private final Map<String, AutoCloseable> clients = new ConcurrentHashMap<>();

    private ApplicationProgram(ApplicationContext context) {
        this.context = context;
    }

    public static void main(String[] arguments) throws IOException {
        ClientTls.configure(System.getenv());
        var program = new ApplicationProgram(
                new ApplicationContext(arguments[0], arguments[1], arguments[2], Path.of(arguments[3])));
        Runtime.getRuntime().addShutdownHook(new Thread(program::stopAll));
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try {
            for (var line = input.readLine(); line != null; line = input.readLine()) program.run(line);
        } catch (Exception | LinkageError e) { // The clients' threads would keep the process alive.
            e.printStackTrace(System.err);
        }
        Runtime.getRuntime().halt(1);
    }

    private void run(String line) throws Exception {
        var words = line.split(" ", 2);
        switch (words[0]) {
            case "start" -> start(ClientRole.parse(words[1]));
            case "stop" -> {
                var _ = stop(words[1]);
            }
            case "calm" -> context.calm();
            default -> throw new IllegalArgumentException("unknown command: " + line);
        }
    }

    private void start(ClientRole role) throws Exception {
        clients.put(role.name(), create(role));
        context.record(new LedgerEntry.Started(LedgerEntry.nowMicros(), role.name(), context.instance()));
    }

    private AutoCloseable create(ClientRole role) throws Exception {
        if (role.library() == ClientLibrary.GRPC) return new Version5Clients(context, role).start();
        var version = String.valueOf(DefaultMQProducer.class.getPackage().getImplementationVersion());
        if (version.startsWith("4.") != (role.library() == ClientLibrary.JAVA_4))
            throw new IllegalStateException(role.name() + " cannot run with the client " + version);
        return role.kind().isProducer()
                ? new RemotingProducers(context, role).start()
                : new RemotingConsumers(context, role).start();
    }

    /// Shuts a client down on a thread of its own, because a version 5 consumer waits for its long polls.
    private Thread stop(String role) {
        var client = clients.remove(role);
        return Thread.ofPlatform().start(() -> {
            try {
                if (client != null) client.close();
            } catch (Exception e) { // `close` declares `Exception`.
                context.report(role, e);
            }
            context.record(new LedgerEntry.Stopped(LedgerEntry.nowMicros(), role));
        });
    }

    private void stopAll() {
        try {
            for (var thread :
                    List.copyOf(clients.keySet()).stream().map(this::stop).toList()) thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
