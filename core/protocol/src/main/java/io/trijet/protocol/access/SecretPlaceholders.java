// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.regex.Pattern;

/// Detects variables and template expressions that were left in place of a secret. Pure.
///
/// Such text is usually in a repository that anyone can read, so it must not become a password. Error messages never
/// quote the text, because it may be a real secret after all.
public final class SecretPlaceholders {
    /// The end of the error message for a file that contains a placeholder.
    public static final String NOT_A_SECRET = "contains a placeholder (a variable or template expression)"
            + " instead of a secret: replace it with the secret itself";

    /// A regular expression for the placeholders of common tools: shells, Compose, Jinja, Go templates, GitHub
    /// Actions, ERB, Ruby, SOPS and Ansible Vault.
    private static final String EXPRESSION = "\\$\\{[A-Za-z_].*|\\$\\([A-Za-z_<].*\\)|\\$?\\{\\{.*}}|\\{%.*%}|<%.*%>"
            + "|#\\{\\w.*}|ENC\\[.*]|\\$ANSIBLE_VAULT;.*";

    private static final Pattern WHOLE =
            Pattern.compile("(?s)" + EXPRESSION + "|\\$[A-Z_][A-Z0-9_]*|%[A-Z_][A-Z0-9_]*%|<[A-Za-z][\\w -]*>");
    private static final Pattern PART = Pattern.compile("(?s)" + EXPRESSION + "|\\A\\$[A-Za-z_]\\w*\\z");

    private SecretPlaceholders() {}

    /// Returns whether the whole text is a placeholder. Used for files that hold one secret, which may contain any
    /// character.
    public static boolean isPlaceholder(String secret) {
        return WHOLE.matcher(secret.strip()).matches();
    }

    /// Returns whether any part of the text looks like a placeholder. Used for secrets written inline in a
    /// document.
    public static boolean hasPlaceholder(String secret) {
        return isPlaceholder(secret) || PART.matcher(secret.strip()).find();
    }
}
