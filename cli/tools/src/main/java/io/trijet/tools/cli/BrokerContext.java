// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import picocli.CommandLine.Mixin;

/// The options of commands that use only name servers and brokers.
final class BrokerContext extends CommandContext {
    @Mixin
    private final Connections cluster = new Connections();

    @Override
    Connections cluster() {
        return cluster;
    }
}
