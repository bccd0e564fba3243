// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import java.time.Duration;
import org.apache.rocketmq.client.ClientConfig;

/// The interval at which a test's remoting clients refresh their routes, and every wait that follows from it. See
/// decision 100.
public enum RouteRefresh {
    /// What tests use unless they ask for the default.
    QUICK(2),
    /// What clients, nodes and commands use if nothing is configured.
    DEFAULT(30);

    /// The time for sends that began before a refresh, as the commands allow it.
    private static final int LAST_SENDS_SECONDS = 5;

    private final int seconds;

    RouteRefresh(int seconds) {
        this.seconds = seconds;
    }

    public int millis() {
        return seconds * 1000;
    }

    /// The value for the key `route-refresh` and the option `--route-poll`.
    public String text() {
        return seconds + "s";
    }

    /// The time after which no client uses an earlier route. It is the value for `--linger`.
    public Duration linger() {
        return Duration.ofSeconds(seconds).plusSeconds(LAST_SENDS_SECONDS);
    }

    /// Sets the intervals of a client that has not started, in the proportions of their defaults. The client library
    /// reads the rebalancing interval once, so the first client of a process determines it for all.
    public void applyTo(ClientConfig client) {
        if (this == DEFAULT) return;
        client.setPollNameServerInterval(millis());
        client.setHeartbeatBrokerInterval(millis());
        System.setProperty("rocketmq.client.rebalance.waitInterval", Integer.toString(millis() * 2 / 3));
    }
}
