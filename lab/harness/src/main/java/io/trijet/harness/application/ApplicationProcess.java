// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// One instance of an application, as a child process. Its name, roles and home directory outlive a restart, and each
/// life has a ledger file. Single-threaded.
public final class ApplicationProcess {
    private final ApplicationLaunch launch;
    private final String name;
    private final boolean isOld;
    private final Map<String, ClientRole> roles = new LinkedHashMap<>();
    private final Set<String> started = new HashSet<>();
    private final Set<String> stopping = new HashSet<>();
    private int lifeCount = 1;
    private long readBytes;
    private Process process;

    ApplicationProcess(ApplicationLaunch launch, String name, boolean isOld) throws IOException {
        this.launch = launch;
        this.name = name;
        this.isOld = isOld;
        process = spawn();
    }

    private Process spawn() throws IOException {
        Files.createDirectories(launch.directory());
        Files.write(ledgerFile(), new byte[0]);
        var builder = new ProcessBuilder(launch.line(name, isOld, ledgerFile()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
        builder.environment().putAll(launch.environment());
        return builder.start();
    }

    private Path ledgerFile() {
        return launch.directory().resolve(name + "-" + lifeCount + ".ledger");
    }

    Path logFile() {
        return launch.directory().resolve(name + ".log");
    }

    public String name() {
        return name;
    }

    /// Returns whether the process has the client library.
    boolean has(ClientLibrary library) {
        return isOld == (library == ClientLibrary.JAVA_4);
    }

    public List<ClientRole> roles() {
        return List.copyOf(roles.values());
    }

    void start(ClientRole role) throws IOException {
        roles.put(role.name(), role);
        send("start " + role.toLine());
    }

    void stop(ClientRole role) throws IOException {
        if (roles.remove(role.name()) == null) return;
        started.remove(role.name());
        stopping.add(role.name());
        send("stop " + role.name());
    }

    void calm() throws IOException {
        send("calm");
    }

    private void send(String command) throws IOException {
        process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /// Returns whether all clients had started when the ledger was last read.
    boolean isUp() {
        return started.containsAll(roles.keySet());
    }

    /// Returns whether the role's client was still shutting down when the ledger was last read.
    boolean isStopping(ClientRole role) {
        return stopping.contains(role.name());
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// Adds the complete lines that the process has written since the last call.
    void readInto(ClientLedger ledger) throws IOException {
        try (var file = new RandomAccessFile(ledgerFile().toFile(), "r")) {
            var bytes = new byte[(int) (file.length() - readBytes)];
            file.seek(readBytes);
            file.readFully(bytes);
            int length = bytes.length;
            while (length > 0 && bytes[length - 1] != '\n') length--;
            readBytes += length;
            for (var line :
                    new String(bytes, 0, length, StandardCharsets.UTF_8).lines().toList()) {
                var entry = LedgerEntry.parse(line);
                if (entry instanceof LedgerEntry.Started start) started.add(start.role());
                if (entry instanceof LedgerEntry.Stopped stop) stopping.remove(stop.role());
                ledger.add(entry);
            }
        }
    }

    /// Sends SIGTERM, and returns whether the process exited in time. Its input stays open meanwhile.
    boolean shutDown(Duration within) throws InterruptedException {
        process.toHandle().destroy();
        return process.waitFor(within.toMillis(), TimeUnit.MILLISECONDS);
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /// Starts the process again with the same roles. It must have exited, and its ledger must have been read.
    void relaunch() throws IOException {
        lifeCount++;
        readBytes = 0;
        started.clear();
        stopping.clear();
        process = spawn();
        for (var role : roles()) start(role);
    }
}
