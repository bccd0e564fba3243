// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The settings that topics and consumer groups have in the responding node's version, from which a page can build its
/// forms: the response of `GET /v1/console/declarations`.
public record SettingDeclarations(List<Declaration> topic, List<Declaration> consumer) {
    /// One setting. `input` is `switch`, `number`, `choice`, `text` or `list`; for the first and third, `examples`
    /// has all values. `attribute` is empty unless an attribute stores the setting, and `level` is 0 unless some
    /// values need a feature level.
    public record Declaration(
            String key,
            String input,
            String expected,
            List<String> examples,
            String defaultValue,
            String text,
            String attribute,
            int level,
            boolean needsRaft) {}
}
