// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A node as an operator specifies it, `NAME` or `NAME@HOST:PORT`. A new node needs the address at which the other
/// members reach it.
record NewNode(String name, Optional<String> address) {
    private static final int DEFAULT_PORT = 10_912;

    static NewNode parse(String text) throws Failure {
        int at = text.indexOf('@');
        if (at < 0) return new NewNode(text, Optional.empty());
        var address = text.substring(at + 1);
        if (at == 0 || address.isEmpty())
            throw new Failure(
                    ExitCode.USAGE, "'" + text + "' is not a valid node", "use for example mq4@10.0.0.4:10912");
        boolean hasPort = address.lastIndexOf(':') > address.lastIndexOf(']');
        return new NewNode(text.substring(0, at), Optional.of(hasPort ? address : address + ":" + DEFAULT_PORT));
    }

    /// Formats the nodes like the configuration key `members`, omitting those given without an address.
    static String addresses(List<NewNode> nodes) {
        return nodes.stream()
                .flatMap(node -> node.address().map(address -> node.name() + "@" + address).stream())
                .collect(Collectors.joining(","));
    }
}
