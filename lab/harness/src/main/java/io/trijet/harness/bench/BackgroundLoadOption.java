// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.BackgroundLoad.Backlog;
import io.trijet.harness.bench.BackgroundLoad.IdleConnections;
import io.trijet.harness.bench.BackgroundLoad.SlowReaders;
import io.trijet.harness.bench.BackgroundLoad.WaitingConsumers;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The option for background load on a cluster, as typed on the command line: `waiting=5000`.
record BackgroundLoadOption(Kind kind, long amount) {
    enum Kind {
        IDLE("idle connections", 60_000),
        SLOW("connections that request messages and do not read them", 60_000),
        WAITING("consumers that wait for a message that never arrives", 60_000),
        BACKLOG("MiB of backlog that consumers read concurrently, from the start", 1 << 20),
        REPLICA("MiB of log that a node with an empty disk replicates concurrently", 1 << 20),
        RUNAWAY("sends that another user constantly keeps in flight", 60_000),
        LIMITED(
                "messages per second per broker name as the quota of another user, who keeps " + RunawayUser.WINDOW
                        + " sends in flight",
                1 << 20);

        private final String meaning;
        private final long max;

        Kind(String meaning, long max) {
            this.meaning = meaning;
            this.max = max;
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The help text that lists every kind with its meaning.
    static final String KINDS = Arrays.stream(Kind.values())
            .map(kind -> kind.word() + "=N: N " + kind.meaning)
            .collect(Collectors.joining("; "));

    /// Parses `KIND=N`. Throws `IllegalArgumentException` with a message for the user if the text is invalid.
    static BackgroundLoadOption parse(String text) {
        int equals = text.indexOf('=');
        var word = equals < 0 ? text : text.substring(0, equals);
        var kind = Arrays.stream(Kind.values())
                .filter(each -> each.word().equals(word))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("--beside: unknown kind '" + word + "'; the kinds are " + KINDS));
        return new BackgroundLoadOption(kind, amount(kind, equals < 0 ? "" : text.substring(equals + 1)));
    }

    private static long amount(Kind kind, String text) {
        long amount;
        try {
            amount = Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("--beside " + kind.word() + "=N needs a number, not '" + text + "'", e);
        }
        if (amount < 1 || amount > kind.max)
            throw new IllegalArgumentException(
                    "--beside " + kind.word() + " must be 1 to " + kind.max + ", was " + amount);
        return amount;
    }

    String describe() {
        return amount + " " + kind.meaning;
    }

    /// Creates the background load without starting it. `own` is the cluster that this process started, or empty if
    /// an external cluster is measured.
    BackgroundLoad background(ClusterAdmin admin, LoadPlan plan, Optional<TemporaryCluster> own) throws Failure {
        int count = Math.toIntExact(amount);
        return switch (kind) {
            case IDLE -> new IdleConnections(admin, count);
            case SLOW -> new SlowReaders(admin, plan, count);
            case WAITING -> new WaitingConsumers(admin, count);
            case BACKLOG -> new Backlog(admin, plan, amount);
            case REPLICA ->
                new NewReplica(
                        own.orElseThrow(() -> new Failure(
                                ExitCode.USAGE,
                                "only a node of a cluster that this command starts can be wiped",
                                "omit --namesrv and --peer")),
                        new Backlog(admin, plan, amount),
                        amount);
            case RUNAWAY -> new RunawayUser(admin, plan.bodyBytes(), count, QuotaKind.UNLIMITED);
            case LIMITED -> new RunawayUser(admin, plan.bodyBytes(), RunawayUser.WINDOW, amount);
        };
    }
}
