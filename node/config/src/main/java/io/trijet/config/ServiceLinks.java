// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Variables that Kubernetes and Docker set in a container for each linked service, such as
/// `REDIS_PORT=tcp://10.0.0.11:6379`. Those of a service called `trijet-broker` look like configuration keys, but are
/// not settings.
final class ServiceLinks {
    private static final Pattern ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");

    private ServiceLinks() {}

    /// Returns the environment without the Kubernetes service link variables whose names collide with a
    /// configuration key. Adds a note for each removed variable.
    static Map<String, String> removed(Map<String, String> environment, List<String> notes) {
        var settings = new HashMap<>(environment);
        for (var key : Keys.all()) {
            var name = key.environmentName();
            var value = settings.getOrDefault(name, "");
            if (!name.endsWith("_PORT") || !ADDRESS.matcher(value).matches()) continue;
            settings.remove(name);
            notes.add("environment " + name + " = " + value
                    + " is ignored: the platform sets it for a service of that name");
        }
        return settings;
    }
}
