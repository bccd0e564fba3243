// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The value of the option `--cluster`: URLs, name servers, or a node's configuration file, distinguished by their
/// form.
public sealed interface ClusterAddress {
    /// HTTP addresses of nodes, or that of a lab; at least one.
    record Urls(List<String> urls) implements ClusterAddress {}

    /// Name server addresses, separated by semicolons as RocketMQ's clients expect.
    record NameServers(String addresses) implements ClusterAddress {}

    /// The configuration file of one of the cluster's nodes.
    record ConfigFile(Path path) implements ClusterAddress {}

    /// Parses the option's value, in which commas or semicolons separate list entries. Throws
    /// `IllegalArgumentException` with the accepted forms if the value is invalid.
    static ClusterAddress parse(String text) {
        var parts = Stream.of(text.split("[,;]", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
        if (!parts.isEmpty() && parts.stream().allMatch(part -> part.matches("https?://.+"))) return new Urls(parts);
        // An entry that is only a port uses the host of the previous entry.
        if (!parts.isEmpty()
                && parts.getFirst().contains(":")
                && parts.stream().allMatch(part -> part.matches("([^/]+:)?[0-9]{1,5}")))
            return new NameServers(String.join(";", parts));
        if (!text.isBlank() && Files.exists(Path.of(text))) return new ConfigFile(Path.of(text));
        throw new IllegalArgumentException("expected a URL (http://mq1:8071), name servers"
                + " (mq1:9876,mq2:9876) or an existing configuration file");
    }
}
