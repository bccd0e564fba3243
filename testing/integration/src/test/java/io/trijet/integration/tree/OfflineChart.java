// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Renders the Helm chart without a cluster, for a release called `trijet`.
///
/// It renders a copy in which every `lookup` finds nothing, as under the command `helm template`. The library would
/// send them to the cluster of whoever runs the tests.
public final class OfflineChart {
    private OfflineChart() {}

    /// The copy is created below `directory`.
    public static TemplateCommand release(Path directory) throws IOException {
        var chart = SourceTree.root().resolve("package/helm/trijet");
        var copy = Files.createTempDirectory(directory, "chart");
        try (var files = Files.walk(chart)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var text = Files.readString(file).replaceAll("\\blookup( [\"$.\\w/]+){4}", "dict");
                assertThat(text).doesNotContain("lookup ");
                var target = copy.resolve(chart.relativize(file));
                Files.createDirectories(target.resolveSibling(""));
                Files.writeString(target, text);
            }
        }
        return new Helm(copy).template().withName("trijet").withKubeVersion("1.30.0");
    }
}
