// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import io.trijet.api.answer.AnswerJson;
import io.trijet.lab.http.LabProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Stores the result of the last comparison in files that outlive this process. Thread-safe. `directory` must exist.
public record Comparisons(Path directory) {
    /// A saved benchmark comparison: its end time in epoch milliseconds, and its result, which is the last line
    /// that the command printed.
    public record Kept(long endedMillis, JsonNode result) {}

    /// Returns the path of the HTML report.
    public Path report() {
        return directory.resolve("comparison.html");
    }

    /// Saves a result atomically: a crash during the write leaves the previous result intact.
    public void keep(Kept comparison) throws IOException {
        var beside = file().resolveSibling(file().getFileName() + ".new");
        Files.writeString(beside, AnswerJson.text(comparison));
        Files.move(beside, file(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /// Returns the last saved result; empty if no comparison has run.
    public Optional<Kept> last() throws IOException {
        if (!Files.exists(file())) return Optional.empty();
        return Optional.of(AnswerJson.MAPPER.readValue(Files.readString(file()), Kept.class));
    }

    /// Returns the last HTML report. Throws `LabProblem` if no comparison has run.
    public String lastReport() throws IOException {
        if (Files.exists(report())) return Files.readString(report());
        throw new LabProblem(404, "no comparison has been run yet", "run one with POST /v1/bench, then retry");
    }

    private Path file() {
        return directory.resolve("comparison.json");
    }
}
