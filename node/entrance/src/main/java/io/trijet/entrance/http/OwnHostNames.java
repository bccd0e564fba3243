// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/// The host names of this node's machine: those in its configuration, and the machine's own. Each is also qualified
/// with the machine's DNS search domains, as in `mq1.example.com` or the fully qualified name of a Kubernetes pod.
final class OwnHostNames {
    private static final Path KERNEL_NAME = Path.of("/proc/sys/kernel/hostname");
    private static final Path RESOLVER = Path.of("/etc/resolv.conf");

    private OwnHostNames() {}

    static Set<String> of(ServerConfig config) {
        var names = new HashSet<String>();
        names.add(config.listening().http().host());
        var member = config.memberAddresses().members().get(config.node().self());
        if (member != null) names.add(member.host());
        config.node().publicAddress().ifPresent(one -> names.add(one.host()));
        names.add(read(KERNEL_NAME).strip());
        names.removeIf(String::isBlank);
        return withDomains(names, read(RESOLVER));
    }

    /// Returns the names, both as given and qualified with each search domain. `resolver` is text in the format of
    /// resolv.conf(5).
    static Set<String> withDomains(Set<String> names, String resolver) {
        var all = new HashSet<>(names);
        for (var line : resolver.lines().map(String::strip).toList()) {
            if (!line.matches("(search|domain)\\s.*")) continue;
            var domains = line.split("\\s+", -1);
            for (var domain : Arrays.asList(domains).subList(1, domains.length))
                for (var name : names) all.add(name + "." + domain.replaceFirst("\\.$", ""));
        }
        return all;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException _) {
            // On systems other than Linux, only the configured names are used.
            return "";
        }
    }
}
