// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.Meter;
import io.trijet.protocol.Command;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.InvalidRequestException;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.util.Optional;

/// Converts remoting frames to requests, and requests that go to another member to frames. Thread-safe.
public final class RequestFrames {
    private final Clock clock;
    private final Meter meter;

    public RequestFrames(Environment environment) {
        clock = environment.clock();
        meter = environment.meter();
    }

    /// Decodes a request. If it is unknown or malformed, rejects it and returns empty.
    public Optional<ArrivedRequest> read(Frame frame, Connection connection) {
        var command = Command.of(frame.code());
        if (command.isEmpty()) {
            meter.add(BrokerMetric.REQUESTS_UNKNOWN, 1);
            var why = "request code " + frame.code() + " is not supported here";
            reject(frame, connection, ResponseCode.REQUEST_CODE_NOT_SUPPORTED, why);
            return Optional.empty();
        }
        try {
            return Optional.of(new ArrivedRequest(
                    command.get(),
                    command.get().read(frame),
                    frame.fields(),
                    frame.body(),
                    frame.replyFormat(),
                    connection,
                    clock.nanos(),
                    null));
        } catch (InvalidRequestException e) {
            meter.add(BrokerMetric.REQUESTS_MALFORMED, 1);
            reject(frame, connection, e.code(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    public ArrivedRequest submitted(Request.Encodable content, Submission submission, Connection connection) {
        return ArrivedRequest.submitted(content, submission, connection, clock.nanos());
    }

    /// Sends an error response to a frame that may not have been decoded, unless its client would take that for
    /// success.
    public static void fail(Frame frame, Connection connection, Response error) {
        if (frame.isOneWay() || FailedSendBacks.wouldBeMisread(frame.code(), frame.replyFormat(), error)) return;
        connection.push(FrameCodec.encodeResponse(frame, error));
    }

    private static void reject(Frame frame, Connection connection, int code, String why) {
        if (!frame.isOneWay()) connection.push(FrameCodec.encodeResponse(frame, Response.reject(code, why)));
    }

    /// Encodes a request as the frame that its sender wrote, or that a remoting client would have written.
    public static Frame write(ArrivedRequest request) {
        if (request.submission() != null)
            return request.submission()
                    .identify(RequestEncoder.frame((Request.Encodable) request.content(), request.fields()));
        var format = request.format();
        return new Frame(
                format.encoding(),
                request.command().code(),
                format.language(),
                format.version(),
                format.opaque(),
                format.isOneWay() ? Frame.ONE_WAY : 0,
                null,
                request.fields(),
                request.body());
    }
}
