// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.text.TextTable;
import io.trijet.tools.apply.Admins;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.SettingsAdmin;
import io.trijet.tools.wire.UserAdmin;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import picocli.CommandLine.Mixin;

/// The common part of the commands that talk to a cluster: its address and the output format.
class CommandContext {
    @Mixin
    final Output output = new Output();

    @Mixin
    private final Connections cluster = new Connections();

    final Connections cluster() {
        return cluster;
    }

    /// Returns a client for the nodes' HTTP APIs.
    final Nodes nodes() {
        return new Nodes(cluster);
    }

    /// Returns an admin client that finds the brokers through the name servers, as `mqadmin` does.
    final ClusterAdmin admin() throws Failure {
        return Connections.admin(cluster.nameServers());
    }

    final UserAdmin users() throws Failure {
        return new UserAdmin(Connections.parseNameServers(cluster.nameServers()));
    }

    final SettingsAdmin settings() throws Failure {
        return new SettingsAdmin(Connections.parseNameServers(cluster.nameServers()));
    }

    final Admins admins() throws Failure {
        return new Admins(admin(), users(), settings());
    }

    /// Prints a command's result, either `value` as JSON or `sentence` as text, and returns the success exit code.
    final int done(Object value, String sentence) {
        output.print(value, () -> sentence + "\n");
        return ExitCode.DONE;
    }

    /// Prints rows as JSON or as a table, and returns the success exit code. `line` adds one row to the table.
    final <T> int list(List<T> rows, List<String> columns, BiConsumer<TextTable, T> line) {
        output.print(rows, () -> table(rows, columns, line).toString());
        return ExitCode.DONE;
    }

    static <T> TextTable table(Iterable<T> rows, List<String> columns, BiConsumer<TextTable, T> line) {
        var table = new TextTable(columns.toArray(String[]::new));
        for (var row : rows) line.accept(table, row);
        return table;
    }

    /// Formats a timestamp in UTC (RFC 3339). Returns a dash, meaning never, for zero and negative values.
    static String time(long epochMillis) {
        return epochMillis <= 0 ? "-" : Instant.ofEpochMilli(epochMillis).toString();
    }
}
