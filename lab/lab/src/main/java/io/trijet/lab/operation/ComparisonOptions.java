// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import java.util.ArrayList;
import java.util.List;

/// The options of `trijet bench --compare`. `modes` are mode names as the command accepts them.
public record ComparisonOptions(List<String> modes, int messages, int size, boolean crash) {
    /// Returns a human-readable description of the comparison.
    public String describe() {
        return "measuring " + String.join(", ", modes);
    }

    /// Returns the command-line arguments. `reporting` holds the options that say whether and where to write the
    /// HTML report.
    public List<String> arguments(String... reporting) {
        var arguments = new ArrayList<String>(List.of("bench", "--compare"));
        arguments.addAll(List.of(reporting));
        arguments.addAll(List.of("--modes", String.join(",", modes)));
        arguments.addAll(List.of("--messages", Integer.toString(messages)));
        arguments.addAll(List.of("--size", Integer.toString(size)));
        if (!crash) arguments.add("--no-crash");
        return arguments;
    }
}
