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

/// Lets the nodes of a lab, if one answers, stand still while a command brings clusters of its own: else both would
/// share the processors, and neither be what it seems.
///
/// The lab gives an answer that does not end, and starts its nodes again as soon as nobody reads it any more. So they
/// run again however this process ends, and nothing is left to be cleaned up.
public final class LabPause {
    private static final Duration STOPS_WITHIN = Duration.ofSeconds(90);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Held NOBODY = () -> {};

    @Mixin
    private LabAddress lab = new LabAddress();

    @Option(
            names = "--beside-lab",
            description = "leave the lab's nodes alone (default: they are stopped while clusters of this command run)")
    private boolean isBeside;

    /// Nodes that stand still until this is closed.
    public interface Held extends AutoCloseable {
        @Override
        void close();
    }

    /// `told` hears in one line what becomes of the nodes of a lab, if there are any.
    public Held hold(Consumer<String> told) throws Failure, InterruptedException {
        if (isBeside) return NOBODY;
        var api = lab.open();
        try {
            var answer = api.follow("/v1/stand-still", STOPS_WITHIN);
            var text = JSON.readTree(firstLine(answer)).path("text").asString("");
            if (!text.isEmpty()) told.accept(text + " (--beside-lab leaves them alone)");
            return () -> release(answer, api);
        } catch (Failure e) {
            api.close();
            if (e.code() != ExitCode.UNREACHABLE)
                told.accept("the lab at " + lab.url() + " goes on beside this: " + e.getMessage());
            return NOBODY;
        }
    }

    private static String firstLine(InputStream answer) {
        try {
            // Not closed: that would let the nodes go.
            var line = new BufferedReader(new InputStreamReader(answer, StandardCharsets.UTF_8)).readLine();
            return line == null ? "{}" : line;
        } catch (IOException e) {
            // A lab that has gone has no nodes.
            return "{}";
        }
    }

    private static void release(InputStream answer, HttpApi api) {
        try {
            answer.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the lab's answer could not be closed", e);
        } finally {
            api.close();
        }
    }
}
