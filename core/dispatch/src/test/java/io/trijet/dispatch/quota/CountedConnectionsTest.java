// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// What a long-lived connection leaves behind when quotas count it.
final class CountedConnectionsTest {
    @Test
    void a_connection_has_one_close_listener_however_often_it_is_counted() {
        var address = new Address("10.0.0.1", 4000);
        var removed = new ArrayList<Address>();
        var listeners = new ArrayList<Runnable>();
        var counted = new CountedConnections(removed::add);

        for (int i = 0; i < 2 * CountedConnections.MAX_REMEMBERED; i++)
            counted.add("connection", address, new OpenConnections(0), listeners::add);

        assertThat(listeners).hasSize(1);
        listeners.getFirst().run();
        assertThat(removed).containsExactly(address);
    }
}
