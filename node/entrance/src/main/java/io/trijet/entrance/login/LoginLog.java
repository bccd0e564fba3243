// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import io.trijet.environment.Meter;
import io.trijet.runtime.metrics.ServerMetric;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs who logged in with which roles, who logged out, and why a login or a token was rejected. Thread-safe.
///
/// A caller can repeat a request at will, so at most `MAX_LINES` such lines are written in each period, followed by the
/// number suppressed. Successful logins are always logged.
public final class LoginLog {
    static final int MAX_LINES = 20;
    static final Duration PERIOD = Duration.ofSeconds(10);

    private final Logger log;
    private final InstantSource clock;
    private final Meter meter;
    /// The start of the current rate-limit period. Guarded by `this`, like `lineCount`.
    private Instant periodStart = Instant.EPOCH;

    private long lineCount;

    public LoginLog(InstantSource clock, Meter meter) {
        this(LoggerFactory.getLogger(LoginLog.class), clock, meter);
    }

    LoginLog(Logger log, InstantSource clock, Meter meter) {
        this.log = log;
        this.clock = clock;
        this.meter = meter;
    }

    public void loggedIn(Person person, String remote) {
        log.info(
                "logged in user=person:{} remote={} roles={} claim=\"{}\"",
                person.name(),
                remote,
                String.join(",", person.roles()),
                person.claim());
    }

    public void loggedOut(Person person, String remote) {
        if (mayWrite()) log.info("logged out user=person:{} remote={}", person.name(), remote);
    }

    public void loginFailed(LoginException failure, String remote) {
        meter.add(ServerMetric.HTTP_LOGINS_FAILED, 1);
        if (mayWrite()) log.warn("login failed remote={} reason=\"{}\"", remote, failure.getMessage());
    }

    public void tokenRejected(LoginException failure, String remote) {
        meter.add(ServerMetric.HTTP_LOGINS_FAILED, 1);
        if (mayWrite()) log.warn("bearer token rejected remote={} reason=\"{}\"", remote, failure.getMessage());
    }

    public void tokenWithoutRoles(Person person, String remote) {
        if (mayWrite())
            log.warn(
                    "bearer token grants no role user=person:{} remote={} claim=\"{}\"",
                    person.name(),
                    remote,
                    person.claim());
    }

    private synchronized boolean mayWrite() {
        var now = clock.instant();
        if (Duration.between(periodStart, now).abs().compareTo(PERIOD) >= 0) {
            if (lineCount > MAX_LINES) log.warn("login log lines suppressed count={}", lineCount - MAX_LINES);
            periodStart = now;
            lineCount = 0;
        }
        lineCount++;
        return lineCount <= MAX_LINES;
    }
}
