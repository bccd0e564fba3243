// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.kubernetes;

import io.trijet.integration.tree.OfflineChart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The objects that Helm's library renders from the chart, for a release called `trijet`.
record RenderedChart(List<JsonNode> objects) {
    /// `values` go through a file in `directory`: Helm reads numbers there differently than after `--set`.
    static RenderedChart of(String values, Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("values.yaml"), values);
        var text = OfflineChart.release(directory)
                .withNamespace("shop")
                .withValuesFile(file)
                .call();
        var objects = new ArrayList<JsonNode>();
        for (var object : new Yaml().loadAll(text))
            if (object != null) objects.add(JsonMapper.shared().valueToTree(object));
        return new RenderedChart(objects);
    }

    JsonNode object(String kind, String name) {
        return objects.stream()
                .filter(object -> object.path("kind").asString().equals(kind)
                        && object.at("/metadata/name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    JsonNode pod() {
        return object("StatefulSet", "trijet").at("/spec/template/spec");
    }

    JsonNode container() {
        return pod().at("/containers/0");
    }

    String configuration() {
        return object("ConfigMap", "trijet").at("/data/trijet.conf").asString();
    }
}
