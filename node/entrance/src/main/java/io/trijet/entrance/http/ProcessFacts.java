// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.config.ServerConfig;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/// Facts about this process that do not depend on its broker. `addresses` are the bound or advertised addresses:
/// broker, namesrv, member, http.
public record ProcessFacts(
        ServerConfig config, long pid, String version, Instant startedAt, Map<String, String> addresses) {
    private static final String UNPACKAGED = "dev";

    public ProcessFacts {
        addresses = new LinkedHashMap<>(addresses);
    }

    /// Returns the build's version from the jar's manifest, or `dev` if there is none.
    public static String buildVersion() {
        var version = ProcessFacts.class.getPackage().getImplementationVersion();
        return version == null ? UNPACKAGED : version;
    }
}
