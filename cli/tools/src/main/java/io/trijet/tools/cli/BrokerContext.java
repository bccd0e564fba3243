// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

/// The options of commands that use only name servers and brokers.
final class BrokerContext extends CommandContext {}
