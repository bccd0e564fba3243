// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import picocli.CommandLine.Mixin;

/// The options of commands that query the nodes over HTTP.
final class NodesContext extends CommandContext {
    @Mixin
    final Connections connections = new Connections();

    @Override
    Connections cluster() {
        return connections;
    }

    Nodes nodes() {
        return new Nodes(connections);
    }
}
