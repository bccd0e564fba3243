// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static io.trijet.dispatch.quota.OpenConnections.Received.KNOWN;
import static io.trijet.dispatch.quota.OpenConnections.Received.NEW;
import static io.trijet.dispatch.quota.OpenConnections.Received.TOO_MANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import org.junit.jupiter.api.Test;

class OpenConnectionsTest {
    private final OpenConnections open = new OpenConnections(0);

    private static Address port(int number) {
        return new Address("10.0.0.1", number);
    }

    @Test
    void a_connection_above_the_limit_is_rejected_until_another_closes() {
        assertThat(open.touch(port(1), 2, 0)).isEqualTo(NEW);
        assertThat(open.touch(port(2), 2, 0)).isEqualTo(NEW);
        assertThat(open.touch(port(3), 2, 0)).isEqualTo(TOO_MANY);
        assertThat(open.touch(port(1), 2, 0)).isEqualTo(KNOWN);
        open.closed(port(1));
        assertThat(open.touch(port(3), 2, 0)).isEqualTo(NEW);
    }

    @Test
    void a_long_idle_connection_no_longer_counts_towards_the_limit() {
        long silent = OpenConnections.SILENCE_NANOS;
        open.touch(port(1), 2, 0);
        open.touch(port(2), 2, 1);
        assertThat(open.touch(port(3), 2, silent - 1)).isEqualTo(TOO_MANY);
        assertThat(open.touch(port(3), 2, silent + RateLimit.SECOND)).isEqualTo(NEW);
        assertThat(open.isIdle(2 * silent)).isFalse();
        assertThat(open.isIdle(3 * silent)).isTrue();
    }

    @Test
    void lowering_the_limit_does_not_affect_open_connections() {
        open.touch(port(1), 2, 0);
        open.touch(port(2), 2, 0);
        assertThat(open.touch(port(2), 1, 0)).isEqualTo(KNOWN);
    }
}
