// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.Meter;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Language;

/// Rejects remoting sends that have waited in a backlog for longer than `max-send-wait`, before any work is spent on
/// them.
///
/// Otherwise every send of a client that keeps offering too much would be stored just after that client gave it up. A
/// one-way send has no time-out and no retry, so it is dropped only to keep its client from hanging (`OneWayBacklog`).
/// Thread-safe.
public final class SendShedder {
    private static final Response BUSY =
            Response.reject(ResponseCode.SYSTEM_BUSY, "[OVERLOAD] max-send-wait exceeded; send less at once");

    /// How long the node keeps serving sends that have waited too long before it starts rejecting them. Such sends
    /// can still succeed, because the official asynchronous producer accepts a response up to a second after its
    /// timeout.
    static final long GRACE_NANOS = 2_500_000_000L;

    /// The version code of RocketMQ 5.3.0, from which the Java client queues one-way sends instead of blocking the
    /// sender.
    private static final int FIRST_QUEUEING_VERSION = 473;

    private final NodeConfig config;
    private final Clock clock;
    private final Meter meter;

    public SendShedder(NodeConfig config, Environment environment) {
        this.config = config;
        clock = environment.clock();
        meter = environment.meter();
    }

    /// Sheds the request and returns true if it is a send that has waited too long. Called on the connection's
    /// loop.
    public boolean sheds(Frame frame, Connection connection) {
        if (!(connection instanceof SendBacklog.Source source) || frame.isResponse()) return false;
        if (frame.isOneWay()) return drops(frame, source.backlog());
        if (!source.backlog().exists()) return false;
        long bornMillis = bornMillis(frame);
        if (bornMillis <= 0
                || !source.backlog()
                        .isLate(bornMillis, clock.nanos(), config.limits().get(Limit.MAX_SEND_WAIT), GRACE_NANOS))
            return false;
        meter.add(BrokerMetric.SENDS_SHED, 1);
        connection.push(FrameCodec.encodeResponse(frame, BUSY));
        return true;
    }

    private boolean drops(Frame frame, SendBacklog backlog) {
        if (!frame.language().equals(Language.JAVA) || frame.version() < FIRST_QUEUEING_VERSION) return false;
        long bornMillis = bornMillis(frame);
        if (bornMillis <= 0 || !backlog.isExcess(frame.opaque(), bornMillis, clock.nanos())) return false;
        meter.add(BrokerMetric.SENDS_SHED, 1);
        meter.add(BrokerMetric.SENDS_REFUSED_ONE_WAY, 1);
        return true;
    }

    /// Returns a send's born timestamp. Returns 0 for other requests, and for a malformed send, which is rejected
    /// later.
    private static long bornMillis(Frame frame) {
        var text = switch (frame.code()) {
            case RequestCode.SEND_MESSAGE -> frame.fields().get("bornTimestamp");
            case RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE ->
                frame.fields().get("g");
            default -> null;
        };
        try {
            return text == null ? 0 : Long.parseLong(text);
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
