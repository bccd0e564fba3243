// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import java.util.List;

/// How an operator enters a value, as an option of a command or in a form.
public sealed interface Input {
    /// Returns some valid texts. For a switch and a choice, these are all that are offered.
    List<String> examples();

    /// On or off.
    record Switch() implements Input {
        @Override
        public List<String> examples() {
            return List.of("true", "false");
        }
    }

    record WholeNumber(List<String> examples) implements Input {}

    record OneOf(List<String> examples) implements Input {}

    /// Free text. `label` stands for it in a command's usage.
    record Text(String label, List<String> examples) implements Input {}

    /// Texts separated by commas. `label` stands for one of them.
    record Texts(String label, List<String> examples) implements Input {}
}
