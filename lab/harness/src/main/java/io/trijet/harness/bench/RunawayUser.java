// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.Permission;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.SettingsAdmin;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Background load from another user, who sends to a separate topic without pause and keeps the same number of sends in
/// flight regardless of the responses.
final class RunawayUser implements BackgroundLoad {
    /// The number of sends that this background load keeps in flight when it tests a user's rate quota.
    static final int WINDOW = 128;

    private static final String NAME = "trijet-bench-runaway";
    private static final int QUEUES = 8;
    /// The number of messages sent between two checks for shutdown.
    private static final int MESSAGES_AT_A_TIME = 2_000;

    private final ClusterAdmin admin;
    private final LoadPlan plan;
    private final long quota;
    private final Tally tally = new Tally();
    private final Thread sending = Thread.ofPlatform().name("runaway").unstarted(this::send);
    private volatile boolean isEnding;
    private long beganNanos;

    /// Creates the load. `quota` is the user's limit in messages per second for each shard, or
    /// `QuotaKind.UNLIMITED`.
    RunawayUser(ClusterAdmin admin, int bodyBytes, int inFlight, long quota) {
        this.admin = admin;
        this.quota = quota;
        plan = new LoadPlan(NAME, MESSAGES_AT_A_TIME, bodyBytes, 1, inFlight, 0);
    }

    @Override
    public void prepare() throws Failure {
        admin.createTopic(NAME, QUEUES, Permission.READ_WRITE);
        if (quota == QuotaKind.UNLIMITED) return;
        var kind = QuotaKind.MESSAGES_IN;
        var change = new SettingsChange(new TreeMap<>(Map.of(kind.key(), kind.text(quota))), List.of());
        new SettingsAdmin(admin.nameServers()).change(new SettingScope(SettingScope.Kind.USER, NAME), change);
    }

    @Override
    public void begin() {
        beganNanos = System.nanoTime();
        sending.start();
    }

    private void send() {
        try (var load = LeanLoad.as(NAME, admin)) {
            while (!isEnding) load.run(plan, tally);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Failure e) {
            tally.error(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String summary() {
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        long stored = tally.count(AckStatus.ACKNOWLEDGED);
        var text = String.format(
                Locale.ROOT,
                "the other user had %,.0f messages/s stored and %,.0f/s rejected",
                stored / seconds,
                (tally.total() - stored) / seconds);
        return tally.firstError().isEmpty() ? text : text + ", first: " + tally.firstError();
    }

    @Override
    public void close() {
        isEnding = true;
        try {
            sending.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
