// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.ServerConnectionException;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.AnswerJson;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A streaming response: JSON lines, each sent as soon as it is available. Single-threaded.
public final class LineStream {
    private static final Logger LOG = LoggerFactory.getLogger(LineStream.class);

    private final ServerResponse response;
    private @Nullable OutputStream out;
    private boolean isUnread;

    /// Produces the lines of a streaming response.
    public interface Source {
        void run(LineStream lines) throws Exception;
    }

    private LineStream(ServerResponse response) {
        this.response = response;
    }

    /// Streams the source's lines as the response. A failure before the first line is thrown, so that it can become
    /// an error response; a later failure is written as the last line.
    public static void answer(ServerResponse response, Source source) throws Exception {
        var lines = new LineStream(response);
        try {
            source.run(lines);
        } catch (Exception e) {
            if (lines.out == null) throw e;
            if (lines.isUnread) return;
            if (e instanceof InterruptedException) Thread.currentThread().interrupt();
            lines.line(AnswerJson.text(LabProblem.of(e).page("problem")));
        } finally {
            lines.close();
        }
    }

    /// Writes one line of JSON, adding the newline.
    public void line(String json) throws IOException {
        var stream = out;
        if (stream == null) {
            response.header(HeaderNames.CONTENT_TYPE, "application/x-ndjson");
            response.header(HeaderNames.CACHE_CONTROL, "no-store");
            stream = response.outputStream();
            out = stream;
        }
        write(stream, json + "\n");
    }

    /// Writes a space as a heartbeat, which JSON parsers ignore. Throws if the client has disconnected. Does
    /// nothing until the first line has been written.
    public void beat() throws IOException {
        if (out != null) write(out, " ");
    }

    private void write(OutputStream stream, String text) throws IOException {
        try {
            stream.write(text.getBytes(StandardCharsets.UTF_8));
            stream.flush();
        } catch (IOException | UncheckedIOException | ServerConnectionException e) {
            isUnread = true;
            LOG.info("client disconnected before the end of the response reason={}", e.getMessage());
            throw new IOException("the client disconnected", e);
        }
    }

    private void close() {
        try {
            if (out != null) out.close();
        } catch (IOException | UncheckedIOException | ServerConnectionException e) {
            LOG.debug("failed to close the response reason={}", e.getMessage());
        }
    }
}
