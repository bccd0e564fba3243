// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/// The programs in `docs/clients.md`, with the addresses of the tests' cluster and a topic of their own.
final class ClientsPage {
    private static final String ALL_NODES = "127.0.0.1:8081;127.0.0.1:8082;127.0.0.1:8083";
    private static final String ONE_NODE = "127.0.0.1:8081";

    private ClientsPage() {}

    /// The first program in a language, as the page's code fence names it, that has this text.
    static String program(String language, String text, String topic) throws IOException {
        String page = Files.readString(SourceTree.root().resolve("docs/clients.md"));
        String endpoints = SharedCluster.grpcEndpoints();
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(page)
                .results()
                .map(found -> found.group(1))
                .filter(program -> program.contains(text))
                .findFirst()
                .orElseThrow()
                .replace(ALL_NODES, endpoints)
                .replace(ONE_NODE, endpoints.split(";", -1)[0])
                .replace("greetings", topic)
                .replace("readers", topic + "-readers");
    }
}
