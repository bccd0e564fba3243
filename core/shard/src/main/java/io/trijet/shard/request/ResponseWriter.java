// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.FrameWriter;
import io.trijet.protocol.Response;
import io.trijet.protocol.Result;
import io.trijet.storage.Log.LogView;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// Writes responses to their connections through one buffer. Owned by the shard's lane.
///
/// Small bodies are copied, because a few KiB cost less than another buffer in the system call.
public final class ResponseWriter {
    private static final Tunable COPIED_BODY_BYTES = new Tunable("ResponseWriter.COPIED_BODY_BYTES", 16 << 10, 1);

    private final FrameWriter writer = new FrameWriter();
    private final int copiedBodyBytes;

    public ResponseWriter(Tuning tuning) {
        copiedBodyBytes = tuning.get(COPIED_BODY_BYTES);
    }

    void send(ArrivedRequest request, Result result) {
        if (request.submission() != null || FailedOffsetQueries.wouldBeMisread(request, result)) request.answer(result);
        else if (!FailedSendBacks.wouldBeMisread(request, result))
            request.connection().push(writer.result(request.format(), result));
    }

    void send(ArrivedRequest request, Response response, List<LogView> body) {
        long bytes = 0;
        for (var view : body) bytes += view.bytes().byteSize();
        // The response to a forwarded request must be a single inter-node message.
        if (bytes <= copiedBodyBytes || request.isForwarded()) copy(request, response, body, (int) bytes);
        else pass(request, response, body, bytes);
    }

    private void copy(ArrivedRequest request, Response response, List<LogView> body, int bytes) {
        var whole = MemorySegment.ofArray(new byte[bytes]);
        long at = 0;
        for (var view : body) {
            MemorySegment.copy(view.bytes(), 0, whole, at, view.bytes().byteSize());
            at += view.bytes().byteSize();
            view.close();
        }
        send(request, new Response(response.code(), response.remark(), response.fields(), whole));
    }

    private void pass(ArrivedRequest request, Response response, List<LogView> body, long bytes) {
        var head = writer.responseHead(request.format(), response, bytes);
        var views = List.copyOf(body);
        var parts = views.stream().map(LogView::bytes).toList();
        request.connection().push(head, parts, () -> views.forEach(LogView::close));
    }
}
