// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue.Text;
import java.util.ArrayList;

/// Lists the settings of a topic or group that differ between two clusters. Pure.
final class Differences {
    private Differences() {}

    /// Describes each differing setting as `NAME is X there, Y here`.
    static String between(NamedConfig<?> there, NamedConfig<?> here) {
        var words = new ArrayList<String>();
        var other = here.toJson();
        for (var member : there.toJson().members()) {
            var name = member.key() instanceof Text(var text) ? text : "";
            var value = other.get(name);
            if (value.isPresent() && !value.get().equals(member.value()))
                words.add(name + " is " + Json.write(member.value()) + " there, " + Json.write(value.get()) + " here");
        }
        return String.join(", ", words);
    }
}
