// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.SecretPlaceholders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Resolves the secrets that a file references: `${NAME}` in the environment, or the contents of another file.
///
/// A missing secret is treated as unspecified, so that a user without the secrets can still compare a file with a
/// cluster. Any other kind of variable or template is an error, because its text would become the secret.
record SecretSource(Map<String, String> environment) {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");

    /// The result of resolving a secret. `error` explains why a referenced secret is missing.
    record Found(Optional<String> secret, String error) {
        static final Found NONE = new Found(Optional.empty(), "");

        private static Found of(String text, String error) {
            var secret = text.strip();
            return secret.isEmpty() ? new Found(Optional.empty(), error) : new Found(Optional.of(secret), "");
        }
    }

    /// Resolves `text`, which is a literal secret or a reference to an environment variable.
    Found ofText(YamlValue value, String text, FileErrors faults) {
        var variable = VARIABLE.matcher(text);
        if (variable.matches() && !value.hasLocalTag())
            return Found.of(environment.getOrDefault(variable.group(1), ""), variable.group(1) + " is not set");
        if (!value.hasLocalTag() && !SecretPlaceholders.hasPlaceholder(text))
            return Found.of(text, "the secret is empty");
        faults.add(
                value.place(),
                "this looks like a placeholder: a secret must be literal text or a single ${NAME};"
                        + " if the secret really looks like this, pass it in ${NAME}");
        return Found.NONE;
    }

    /// Reads a secret from a file. `name` is relative to the YAML file that references it.
    Found ofFile(YamlValue value, String name, FileErrors faults) {
        var file = Path.of(value.file()).resolveSibling(name);
        try {
            var text = Files.readString(file);
            if (!SecretPlaceholders.isPlaceholder(text)) return Found.of(text, file + " is empty");
            faults.add(value.place(), file + " " + SecretPlaceholders.NOT_A_SECRET);
            return Found.NONE;
        } catch (NoSuchFileException _) {
            return new Found(Optional.empty(), "file not found: " + file);
        } catch (IOException e) {
            faults.add(value.place(), "the secret cannot be read: " + e);
            return Found.NONE;
        }
    }
}
