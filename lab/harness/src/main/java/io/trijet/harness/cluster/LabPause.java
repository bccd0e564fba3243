// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.tools.cli.HttpApi;
import io.trijet.tools.cli.LabAddress;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/// Stops the nodes of a running lab, if there is one, while a command runs its own clusters. Otherwise they would
/// compete for the CPU and distort each other's results.
///
/// The lab sends an endless response, and restarts its nodes as soon as the reader disconnects. The nodes therefore
/// restart however this process ends, and no cleanup is needed.
public final class LabPause {
    private static final Duration STOPS_WITHIN = Duration.ofSeconds(90);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Held NOT_HELD = () -> {};

    @Mixin
    private LabAddress lab = new LabAddress();

    @Option(
            names = "--beside-lab",
            description = "keep the lab's nodes running (default: they are stopped while this command's clusters run)")
    private boolean isBeside;

    /// A handle that keeps the lab's nodes stopped until it is closed.
    public interface Held extends AutoCloseable {
        @Override
        void close();
    }

    /// Stops the nodes of a running lab until the returned handle is closed. If any nodes are affected, `reported`
    /// receives a one-line notice for the user.
    public Held hold(Consumer<String> reported) throws Failure, InterruptedException {
        if (isBeside) return NOT_HELD;
        var api = lab.open();
        try {
            var answer = api.follow("/v1/stand-still", STOPS_WITHIN);
            var text = JSON.readTree(firstLine(answer)).path("text").asString("");
            if (!text.isEmpty()) reported.accept(text + " (--beside-lab keeps them running)");
            return () -> release(answer, api);
        } catch (Failure e) {
            api.close();
            if (e.code() != ExitCode.UNREACHABLE)
                reported.accept("the lab at " + lab.url() + " keeps running alongside this command: " + e.getMessage());
            return NOT_HELD;
        }
    }

    private static String firstLine(InputStream answer) {
        try {
            // The reader stays open, because closing it would restart the lab's nodes.
            var line = new BufferedReader(new InputStreamReader(answer, StandardCharsets.UTF_8)).readLine();
            return line == null ? "{}" : line;
        } catch (IOException e) {
            // The lab has exited, and its nodes with it.
            return "{}";
        }
    }

    private static void release(InputStream answer, HttpApi api) {
        try {
            answer.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the lab's response could not be closed", e);
        } finally {
            api.close();
        }
    }
}
