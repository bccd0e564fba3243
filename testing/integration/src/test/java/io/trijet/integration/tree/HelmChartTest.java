// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/// The Helm chart, as Helm itself reads it. With its default values it makes what `kubernetes/trijet.yaml` has, which
/// `package/test/run` checks against the API.
final class HelmChartTest {
    private static final Path PACKAGE = SourceTree.root().resolve("package");
    private static final Helm CHART = new Helm(PACKAGE.resolve("helm/trijet"));

    @TempDir
    Path directory;

    /// The objects by their kind.
    private static Map<String, Object> objects(String yaml) {
        var objects = new TreeMap<String, Object>();
        for (var object : new Yaml().loadAll(yaml))
            if (object instanceof Map<?, ?> fields) objects.put(String.valueOf(fields.get("kind")), fields);
        return objects;
    }

    private TemplateCommand release() throws IOException {
        return OfflineChart.release(directory);
    }

    private static String configuration(String yaml) {
        var map = (Map<?, ?>) Objects.requireNonNull(objects(yaml).get("ConfigMap"));
        return String.valueOf(((Map<?, ?>) Objects.requireNonNull(map.get("data"))).get("trijet.conf"));
    }

    @Test
    void the_chart_passes_strict_helm_lint() {
        var found = CHART.lint().strict().call();
        assertThat(found.isFailed()).as(String.join("\n", found.getMessages())).isFalse();
    }

    @Test
    void the_default_values_render_the_plain_kubernetes_manifest() throws IOException {
        var plain = objects(Files.readString(PACKAGE.resolve("kubernetes/trijet.yaml")));
        assertThat(objects(release().call())).isEqualTo(plain);
    }

    @Test
    void nodes_beyond_the_initial_count_are_not_listed_as_members() throws IOException {
        var grown =
                release().set("nodes", 5).set("settings.max-message", "8MiB").call();
        assertThat(grown).contains("replicas: 5");
        assertThat(configuration(grown))
                .contains("trijet-2@trijet-2.trijet:10912\n", "max-message = 8MiB\n")
                .doesNotContain("trijet-3@");
        assertThat(configuration(
                        release().set("initialNodes", 5).set("nodes", 5).call()))
                .contains(",trijet-4@trijet-4.trijet:10912\n");
    }

    @Test
    void the_probe_ignores_leaderless_broker_names_and_uses_the_health_port_behind_one_address() throws IOException {
        var probe = "{ path: /health/ready;exclude=leaderless, port: %s }";
        assertThat(release().call()).contains(probe.formatted("http")).doesNotContain("health-listen");
        assertThat(release().set("oneAddress.enabled", true).call())
                .contains(probe.formatted("health"), "health-listen = 0.0.0.0:8079");

        for (var setting :
                Map.of("health-listen", "none", "http-listen", "0.0.0.0:8079").entrySet())
            assertThat(release()
                            .set("oneAddress.enabled", true)
                            .set("settings." + setting.getKey(), setting.getValue())
                            .call())
                    .contains(probe.formatted("http"));
    }

    @Test
    void one_address_creates_a_service_with_a_port_for_each_broker_name_and_sets_the_public_host() throws IOException {
        var inside =
                release().withNamespace("shop").set("oneAddress.enabled", true).call();
        var outside = release()
                .set("oneAddress.enabled", true)
                .set("oneAddress.type", "LoadBalancer")
                .set("oneAddress.host", "mq.example.com")
                .call();

        assertThat(inside)
                .contains(
                        "name: trijet-clients",
                        "type: ClusterIP",
                        "{ name: broker-2, port: 11011, targetPort: 11011 }",
                        "{ name: broker-18, port: 12611, targetPort: 12611 }");
        assertThat(configuration(inside)).contains("public-host = trijet-clients.shop.svc\n");
        assertThat(outside).contains("type: LoadBalancer");
        assertThat(configuration(outside)).contains("public-host = mq.example.com\n");
    }

    @Test
    void the_default_broker_ports_keep_their_names_beside_public_ports() throws IOException {
        assertThat(release()
                        .set("oneAddress.enabled", true)
                        .set("settings.public-ports", "30000")
                        .call())
                .contains(
                        "{ name: public-1, port: 30000, targetPort: 10911 }",
                        "{ name: broker-1, port: 10911, targetPort: 10911 }",
                        "{ name: broker-18, port: 12611, targetPort: 12611 }");
    }
}
