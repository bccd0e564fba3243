// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AnswerWriterTest {
    private static final String HEADERS = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n";

    /// Stands in for the library's socket, and records what was flushed to it.
    private static final class RecordingSocket implements DataWriter {
        private final StringBuilder written = new StringBuilder();
        private String flushed = "";

        @Override
        public void write(BufferData... buffers) {
            writeNow(buffers);
        }

        @Override
        public void write(BufferData buffer) {
            writeNow(buffer);
        }

        @Override
        public void writeNow(BufferData... buffers) {
            for (var buffer : buffers) writeNow(buffer);
        }

        @Override
        public void writeNow(BufferData buffer) {
            written.append(buffer.readString(buffer.available()));
        }

        @Override
        public void flush() {
            flushed = written.toString();
        }
    }

    @ParameterizedTest
    @CsvSource({"WHOLE, body", "WITHOUT_CHUNKS, body", "WITHOUT_BODY, ''"})
    void a_response_in_several_buffers_keeps_its_form(AnswerForm form, String body) {
        var socket = new RecordingSocket();
        var writer = new AnswerWriter(socket, new PeerWait(), HttpConnections.Limits.standard(1));
        writer.begin(form);

        writer.write(BufferData.create(HEADERS), BufferData.create("bo"));
        writer.writeNow(BufferData.create("d"), BufferData.create("y"));
        writer.flush();

        assertThat(socket.flushed).isEqualTo(HEADERS + body);
    }
}
