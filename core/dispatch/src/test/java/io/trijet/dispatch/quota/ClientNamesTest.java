// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.world.SimulatedLane;
import io.trijet.world.World;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the heartbeats of a long-lived connection leave behind.
final class ClientNamesTest {
    @Test
    void connections_from_the_same_source_port_each_have_one_close_listener_and_their_own_id() {
        var names = new ClientNames(new SimulatedLane(new World(1)));
        var one = new Socket(4000);
        var samePort = new Socket(4000);
        var otherPort = new Socket(4002);

        for (int i = 0; i < 100; i++) {
            names.onHeartbeat("a", one);
            names.onHeartbeat("b", samePort);
            names.onHeartbeat("c", otherPort);
        }

        assertThat(otherPort.listeners.size()).isOne();
        assertThat(one.listeners.size()).isOne();
        assertThat(names.of(one)).isEqualTo("a");
        samePort.close("the client left");
        assertThat(names.of(samePort)).isNull();
        assertThat(names.of(one)).isEqualTo("a");
    }

    private static final class Socket implements Connection {
        private final List<Runnable> listeners = new ArrayList<>();
        private final int port;

        Socket(int port) {
            this.port = port;
        }

        @Override
        public Address remote() {
            return new Address("10.0.0.1", port);
        }

        @Override
        public void push(MemorySegment bytes) {}

        @Override
        public void close(String why) {
            listeners.forEach(Runnable::run);
        }

        @Override
        public void onClosed(Lane lane, Runnable whenClosed) {
            listeners.add(whenClosed);
        }
    }
}
