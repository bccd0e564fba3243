// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.text.NearestName;
import io.trijet.tools.apply.YamlValue.Member;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The errors in the files. All are reported together, each with its location.
final class FileErrors {
    private static final int MAX = 20;

    /// The error messages. This is a set because an error in a YAML anchor is found once per alias.
    private final Set<String> found = new LinkedHashSet<>();

    void add(Place place, String what) {
        found.add(place + ": " + what);
    }

    /// Adds an error for an unknown YAML key, with a suggestion from the valid keys, `known`. `what` names the kind
    /// of resource, such as "a topic".
    void addUnknown(Member member, String what, List<String> known) {
        add(member.place(), what + " has no '" + member.key() + "': " + NearestName.hint(member.key(), known));
    }

    /// Throws a failure that lists the errors, if there are any.
    void check() throws Failure {
        if (found.isEmpty()) return;
        var reported = String.join("\n", found.stream().limit(MAX).toList());
        int more = found.size() - MAX;
        throw new Failure(
                ExitCode.CONFIGURATION, reported + (more > 0 ? "\nand " + more + " more" : ""), "nothing was changed");
    }
}
