// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import io.trijet.tools.Main;
import io.trijet.tools.cli.CommandLineProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Runs a script's commands in this process, and records a `ScriptStep` for each.
///
/// It needs only the class path of the tools, so it can also record a released version against that version's nodes.
record ScriptRecorder(Path script, String nameServers, String nodeUrls) {
    /// Takes the script, the name servers, the nodes' URLs, and the file to write.
    public static void main(String[] arguments) throws IOException, InterruptedException {
        new ScriptRecorder(Path.of(arguments[0]), arguments[1], arguments[2]).recordTo(Path.of(arguments[3]));
    }

    void recordTo(Path file) throws IOException, InterruptedException {
        var text = new StringBuilder();
        for (var line : Files.readAllLines(script)) {
            if (line.isBlank() || line.startsWith("#")) continue;
            var step = line.startsWith("GET ") ? request(line) : command(line);
            text.append(step.text());
        }
        Files.writeString(file, text);
    }

    private ScriptStep command(String line) {
        var arguments = Stream.of((line + " -o json").split(" ", -1))
                .map(word -> word.replace("$NAMESRV", nameServers)
                        .replace("$NODES", nodeUrls)
                        .replace("$SCRIPTS", String.valueOf(script.getParent())));
        var out = new StringWriter();
        int code = CommandLineProgram.parserOf(Main.class)
                .setOut(new PrintWriter(out, true))
                .execute(arguments.toArray(String[]::new));
        return logged(line, code, out.toString());
    }

    private ScriptStep request(String line) throws IOException, InterruptedException {
        var url = URI.create(nodeUrls.split(",", 2)[0] + line.split(" ", 2)[1]);
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = client.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
            boolean isJson =
                    response.headers().firstValue("Content-Type").orElse("").contains("json");
            return logged(line, response.statusCode(), isJson ? response.body() : "");
        }
    }

    private static ScriptStep logged(String line, int code, String output) {
        System.out.println(line + " => " + code + " " + output.replaceAll("\\s+", " "));
        return ScriptStep.of(line, code, output);
    }
}
