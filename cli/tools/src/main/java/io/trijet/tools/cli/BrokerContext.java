// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import picocli.CommandLine.Mixin;

/// Options of commands that ask name servers and brokers only.
final class BrokerContext extends CommandContext {
    @Mixin
    private final Connections cluster = new Connections();

    @Override
    Connections cluster() {
        return cluster;
    }
}
