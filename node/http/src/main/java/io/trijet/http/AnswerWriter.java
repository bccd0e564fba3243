// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import io.trijet.http.HttpConnections.Limits;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Writes HTTP responses to one connection, each in the form that its caller understands. All writes of a response
/// share one timeout. Owned by the connection's thread.
final class AnswerWriter implements DataWriter {
    private static final String END_OF_LINE = "\r\n";
    private static final String END_OF_HEADERS = "\r\n\r\n";
    private static final Pattern CHUNKED = Pattern.compile("(?i)\r\ntransfer-encoding: *chunked(?=\r\n)");

    private final DataWriter writer;
    private final PeerWait wait;
    private final Limits limits;
    private AnswerForm form = AnswerForm.WHOLE;
    /// Whether the current response's headers have been written. Not used for the form `WHOLE`.
    private boolean areHeadersWritten;
    private boolean isChunked;
    private boolean hasWritten;
    private long writtenBytes;
    private long waitedNanos;

    AnswerWriter(DataWriter writer, PeerWait wait, Limits limits) {
        this.writer = writer;
        this.wait = wait;
        this.limits = limits;
    }

    /// Starts the next response.
    void begin(AnswerForm form) {
        this.form = form;
        writtenBytes = 0;
        waitedNanos = 0;
        areHeadersWritten = false;
    }

    /// Returns whether anything was written since the last call, and resets the flag.
    boolean hasWritten() {
        boolean answer = hasWritten;
        hasWritten = false;
        return answer;
    }

    @Override
    public void write(BufferData... buffers) {
        writeNow(BufferData.create(buffers));
    }

    @Override
    public void write(BufferData buffer) {
        writeNow(buffer);
    }

    @Override
    public void writeNow(BufferData... buffers) {
        writeNow(BufferData.create(buffers));
    }

    @Override
    public void writeNow(BufferData buffer) {
        var content = switch (form) {
            case WHOLE -> buffer;
            case WITHOUT_BODY -> withoutBody(buffer);
            case WITHOUT_CHUNKS -> withoutChunks(buffer);
        };
        if (content.available() == 0) return;
        writtenBytes += content.available();
        long begunNanos = System.nanoTime();
        wait.begin(limits.answer(writtenBytes).minusNanos(waitedNanos));
        try {
            writer.writeNow(content);
        } finally {
            wait.end();
            waitedNanos += System.nanoTime() - begunNanos;
            hasWritten = true;
        }
    }

    /// Drops everything after the headers. Relies on Helidon writing a response's headers in one buffer.
    private BufferData withoutBody(BufferData buffer) {
        if (areHeadersWritten) return BufferData.empty();
        areHeadersWritten = true;
        var text = text(buffer);
        return bytes(text.substring(0, headersEnd(text)));
    }

    /// Removes the chunked transfer encoding. Relies on Helidon never splitting the headers or a chunk across
    /// buffers.
    private BufferData withoutChunks(BufferData buffer) {
        if (areHeadersWritten && !isChunked) return buffer;
        var text = text(buffer);
        if (areHeadersWritten) return bytes(joined(text));
        areHeadersWritten = true;
        var headers = text.substring(0, headersEnd(text));
        var without = CHUNKED.matcher(headers).replaceFirst("");
        isChunked = !without.equals(headers);
        var body = text.substring(headers.length());
        return bytes(without + (isChunked ? joined(body) : body));
    }

    private static String joined(String chunks) {
        var body = new StringBuilder();
        int at = 0;
        while (at < chunks.length()) {
            int line = chunks.indexOf(END_OF_LINE, at);
            int length = Integer.parseInt(chunks.substring(at, line), 16);
            int from = line + END_OF_LINE.length();
            if (length == 0) break;
            body.append(chunks, from, from + length);
            at = from + length + END_OF_LINE.length();
        }
        return body.toString();
    }

    private static int headersEnd(String text) {
        int end = text.indexOf(END_OF_HEADERS);
        return end < 0 ? text.length() : end + END_OF_HEADERS.length();
    }

    private static String text(BufferData buffer) {
        return buffer.readString(buffer.available(), StandardCharsets.ISO_8859_1);
    }

    private static BufferData bytes(String text) {
        return BufferData.create(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public void flush() {
        writer.flush();
    }
}
