// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.kubernetes;

import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/// The section "Kubernetes" of docs/deploy.md.
final class DeployPage {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w*\n(.*?)^```$");

    private DeployPage() {}

    /// Its first block of code in which this regular expression is found.
    static String block(String expression) throws IOException {
        var page = Files.readString(SourceTree.root().resolve("docs/deploy.md"));
        return BLOCK.matcher(page.substring(page.indexOf("\n## Kubernetes\n")))
                .results()
                .map(block -> block.group(1))
                .filter(Pattern.compile(expression).asPredicate())
                .findFirst()
                .orElseThrow(() -> new AssertionError("docs/deploy.md has no block with " + expression));
    }
}
