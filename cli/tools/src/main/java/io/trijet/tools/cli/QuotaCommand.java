// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.AccessPages;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet quota list|set|remove|throttled`.
@Command(
        name = "quota",
        header = "Limit what users, clients, topics and groups may send and receive",
        description = {
            "Lists and changes the quotas that limit how much users,"
                    + " clients, topics and consumer groups may send and receive.",
            "Rate limits apply per broker name, connection limits per node."
        })
public final class QuotaCommand {
    /// The options that select the quota entity: a user, client, topic or consumer group.
    static final class Entity {
        @Option(
                names = "--user",
                paramLabel = "USER",
                description = "a user, or '*' for every user without a quota of its own")
        private @Nullable String user;

        @Option(names = "--client", paramLabel = "ID", description = "a client by its id, or '*'")
        private @Nullable String client;

        @Option(names = "--topic", paramLabel = "TOPIC", description = "a topic, or '*'")
        private @Nullable String topic;

        @Option(names = "--group", paramLabel = "GROUP", description = "a consumer group, or '*'")
        private @Nullable String group;

        private SettingScope given() {
            if (user != null) return new SettingScope(Kind.USER, user);
            if (client != null) return new SettingScope(Kind.CLIENT, client);
            if (group != null) return new SettingScope(Kind.GROUP, group);
            return new SettingScope(Kind.TOPIC, topic == null ? "" : topic);
        }

        SettingScope scope() throws Failure {
            var scope = given();
            return SettingScope.parse(scope.toString())
                    .orElseThrow(() -> new Failure(
                            ExitCode.USAGE,
                            "'" + scope.name() + "' is not a valid name",
                            "trijet quota set --user NAME …"));
        }
    }

    /// The options of `set`, one for each `QuotaKind`.
    static final class Values {
        @Option(names = "--in", paramLabel = "RATE", description = "messages sent, such as 1000/s")
        private @Nullable String in;

        @Option(names = "--in-bytes", paramLabel = "RATE", description = "body bytes sent, such as 10MB/s")
        private @Nullable String inBytes;

        @Option(
                names = "--out",
                paramLabel = "RATE",
                description = "messages received, such as 1000/s; an empty response counts as one")
        private @Nullable String out;

        @Option(names = "--out-bytes", paramLabel = "RATE", description = "bytes received, such as 10MB/s")
        private @Nullable String outBytes;

        @Option(names = "--connections", paramLabel = "N", description = "connections that send or receive")
        private @Nullable String connections;

        private @Nullable String of(QuotaKind kind) {
            return switch (kind) {
                case MESSAGES_IN -> in;
                case BYTES_IN -> inBytes;
                case MESSAGES_OUT -> out;
                case BYTES_OUT -> outBytes;
                case CONNECTIONS -> connections;
            };
        }

        SortedMap<String, String> settings() throws Failure {
            var settings = new TreeMap<String, String>();
            for (var kind : QuotaKind.values()) {
                var text = of(kind);
                if (text != null) settings.put(kind.key(), checked(kind, text));
            }
            if (settings.isEmpty())
                throw new Failure(ExitCode.USAGE, "no quota specified", "trijet quota set --user NAME --in 1000/s");
            return settings;
        }

        private static String checked(QuotaKind kind, String text) throws Failure {
            try {
                return kind.text(kind.parse(text));
            } catch (IllegalArgumentException e) {
                throw new Failure(
                        ExitCode.USAGE, "--" + kind.option() + ": " + e.getMessage(), "trijet quota set --help", e);
            }
        }
    }

    /// The quotas of one user, client, topic or group in the command's output.
    record Row(String who, Map<String, String> quotas) {}

    @Command(description = "All quotas.")
    int list(@Mixin CommandContext context) throws Failure {
        var rows = new ArrayList<Row>();
        context.settings().all().scopes().forEach((scope, values) -> {
            var quotas = new TreeMap<String, String>();
            for (var kind : QuotaKind.values())
                if (values.containsKey(kind.key())) quotas.put(kind.option(), values.get(kind.key()));
            if (!quotas.isEmpty()) rows.add(new Row(scope, quotas));
        });
        var kinds = List.of(QuotaKind.values());
        var columns = new ArrayList<>(List.of("WHO"));
        for (var kind : kinds) columns.add(kind.option().replace('-', ' ').toUpperCase(java.util.Locale.ROOT));
        return context.list(rows, columns, (table, row) -> {
            var cells = new ArrayList<Object>(List.of(row.who()));
            for (var kind : kinds) cells.add(row.quotas().getOrDefault(kind.option(), "-"));
            table.row(cells.toArray());
        });
    }

    @Command(
            description = {
                "Sets quotas, with immediate effect. Quotas that are not specified stay unchanged.",
                "'unlimited' overrides a quota set for '*'."
            })
    int set(@Mixin CommandContext context, @ArgGroup(multiplicity = "1") Entity who, @Mixin Values values)
            throws Failure {
        var scope = who.scope();
        var settings = values.settings();
        context.settings().change(scope, new SettingsChange(settings, List.of()));
        // A quota may be set in advance, but a mistyped name would throttle nobody.
        if (scope.kind() == Kind.GROUP && !scope.name().equals("*")) KnownNames.explainGroup(context, scope.name());
        if (scope.kind() == Kind.TOPIC && !scope.name().equals("*")) KnownNames.explainTopic(context, scope.name());
        var shown = new ArrayList<String>();
        settings.forEach((key, value) -> shown.add(key + " = " + value));
        return context.done(new Row(scope.toString(), settings), scope + ": " + String.join(", ", shown));
    }

    @Command(description = "Removes all quotas of a user, client, topic or group. Those set for '*' then apply.")
    int remove(@Mixin CommandContext context, @ArgGroup(multiplicity = "1") Entity who) throws Failure {
        var keys = Arrays.stream(QuotaKind.values()).map(QuotaKind::key).toList();
        context.settings().change(who.scope(), new SettingsChange(new TreeMap<>(), keys));
        return context.done(Map.of("who", who.scope().toString()), who.scope() + " has no quota of its own");
    }

    @Command(description = "Shows who exceeded a quota in the last minute, and which consumer groups were throttled.")
    int throttled(@Mixin CommandContext context) throws Failure, InterruptedException {
        var list = ConsoleClient.get(context, "quotas", Map.of(), AccessPages.QuotaList.class);
        if (!list.missing().isEmpty())
            context.output.report("warning: no response from " + String.join(", ", list.missing()));
        return context.list(
                list.throttled(),
                List.of("WHO", "QUOTA", "LIMIT", "CONSUMER GROUPS"),
                (table, row) -> table.row(row.who(), row.quota(), row.limit(), String.join(", ", row.consumers())));
    }
}
