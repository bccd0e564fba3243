// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Ports for the servers of a test. Not from the range from which the system takes those of outgoing connections, or
/// one of these might have the port before the server does.
public final class FreePort {
    /// Below the blocks of test clusters, whose ports are unbound while a node restarts.
    private static final int FIRST = 10_000, END = 20_000;

    private static final Set<Integer> given = ConcurrentHashMap.newKeySet();
    private static @Nullable FileChannel claims;

    private FreePort() {}

    public static int next() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END);
            if (take(port)) return port;
        }
    }

    /// A client port whose VIP channel, 2 ports below, is free too.
    public static int withVipChannel() {
        while (true) {
            int port = next();
            if (take(port - 2)) return port;
        }
    }

    private static boolean take(int port) {
        return given.add(port) && claim(port) && isFree(port);
    }

    /// Test processes run side by side. Each keeps a lock on the port's byte of one file until it ends.
    private static synchronized boolean claim(int port) {
        try {
            if (claims == null) {
                var name = "trijet-test-ports-" + System.getProperty("user.name");
                claims = FileChannel.open(
                        Path.of(System.getProperty("java.io.tmpdir"), name),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
            }
            return claims.tryLock(port, 1, false) != null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (var probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException _) {
            return false;
        }
    }
}
