// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import io.helidon.webserver.http.ServerResponse;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.http.LineStream;
import io.trijet.lab.http.Reply;
import io.trijet.lab.http.Waiting;
import io.trijet.lab.operation.Operation.Work;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// An operation whose lines go to whoever asked for it, as they come, and which is cancelled when that one has gone.
///
/// Only writing tells whether somebody still reads. So while there is nothing to say, a space is sent twice a second:
/// JSON allows white space before a value, and neither who reads lines nor who reads values sees anything of it.
public record Followed(Operations operations, String kind, String text, Errand errand) implements Reply {
    static final int MOST_WAITING = 1_024;
    private static final Duration BEAT = Duration.ofMillis(500);

    /// Work whose lines are followed. Returns its result.
    public interface Errand {
        Object run(Work.Progress progress, ToolRunner.Listener listener) throws Exception;
    }

    @Override
    public void write(ServerResponse response) throws Exception {
        LineStream.answer(response, this::run);
    }

    private void run(LineStream reader) throws Exception {
        // An empty one is the end.
        var lines = new LinkedBlockingQueue<Optional<String>>();
        var begun = operations.start(kind, text, progress -> {
            try {
                return errand.run(progress, line -> put(lines, line));
            } finally {
                lines.add(Optional.empty());
            }
        });
        try {
            pass(lines, reader);
        } catch (IOException | InterruptedException | RuntimeException e) {
            operations.cancel(begun.id());
            throw e;
        }
        var end = operations.await(begun.id(), Waiting.TO_THE_END);
        if (end.state() == Operation.State.CANCELLED) throw LabProblem.conflict("it was cancelled", "begin it again");
    }

    /// Whoever takes nothing does not make the errand wait.
    private static void put(BlockingQueue<Optional<String>> lines, String line) throws IOException {
        if (lines.size() >= MOST_WAITING) throw new IOException("nobody reads the lines: " + MOST_WAITING + " wait");
        lines.add(Optional.of(line));
    }

    private static void pass(BlockingQueue<Optional<String>> lines, LineStream reader)
            throws IOException, InterruptedException {
        while (true) {
            var line = lines.poll(BEAT.toMillis(), TimeUnit.MILLISECONDS);
            if (line == null) reader.beat();
            else if (line.isPresent()) reader.line(line.get());
            else return;
        }
    }
}
