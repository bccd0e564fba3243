// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import io.trijet.integration.client.Clients;
import io.trijet.integration.traffic.Application;
import java.io.EOFException;
import java.io.OutputStream;

/// `Application` as a program, with the version of the official client that is on its class path. It goes on until
/// its input ends, and then says how it went. Its exit code is 0 if no send failed and every message was consumed.
///
/// The first byte of input says that a node was killed just now. A client of version 4 does not notice that the other
/// side closed a connection, so sends that are in flight then wait for their time-out. These alone may fail.
final class MixedTrafficProgram {
    private MixedTrafficProgram() {}

    public static void main(String[] arguments) {
        // Threads of the client would keep the process.
        System.exit(isSound(arguments[0]) ? 0 : 1);
    }

    private static boolean isSound(String nameServer) {
        try (var traffic = Application.start(new Clients(nameServer), Application.MIXED)) {
            if (System.in.read() < 0) throw new EOFException("no node was killed");
            long killedAt = System.nanoTime();
            System.in.transferTo(OutputStream.nullOutputStream());
            traffic.finish();
            System.out.println(traffic + " " + traffic.failures());
            return traffic.failuresNotInFlightAt(killedAt).isEmpty();
        } catch (Exception e) {
            e.printStackTrace();
            return false;
        }
    }
}
