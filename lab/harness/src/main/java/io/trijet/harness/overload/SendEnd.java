// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.protocol.ResponseCode;
import java.util.Locale;
import java.util.concurrent.RejectedExecutionException;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.java.exception.TooManyRequestsException;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.remoting.exception.RemotingTimeoutException;
import org.apache.rocketmq.remoting.exception.RemotingTooMuchRequestException;
import org.apache.rocketmq.shaded.io.grpc.Status;
import org.apache.rocketmq.shaded.io.grpc.StatusRuntimeException;

/// How a send ended for its client. `cause` is empty unless it failed.
record SendEnd(Kind kind, String cause) {
    static final SendEnd ACKNOWLEDGED = new SendEnd(Kind.ACKNOWLEDGED, "");
    static final SendEnd ONE_WAY = new SendEnd(Kind.ONE_WAY, "");
    static final SendEnd BUSY = new SendEnd(Kind.BUSY, "");
    static final SendEnd TIMED_OUT = new SendEnd(Kind.TIMED_OUT, "");

    private static final int CAUSE_CHARS = 120;

    /// The possible outcomes. `ONE_WAY` means that the client has accepted a send that gets no response.
    enum Kind {
        ACKNOWLEDGED,
        ONE_WAY,
        BUSY,
        TIMED_OUT,
        FAILED
    }

    static SendEnd failed(String cause) {
        return new SendEnd(Kind.FAILED, cause);
    }

    static SendEnd ofCode(int code) {
        return switch (code) {
            case ResponseCode.SUCCESS -> ACKNOWLEDGED;
            case ResponseCode.SYSTEM_BUSY -> BUSY;
            default -> failed("response code " + code);
        };
    }

    static SendEnd of(SendResult result) {
        return result.getSendStatus() == SendStatus.SEND_OK
                ? ACKNOWLEDGED
                : failed(result.getSendStatus().name());
    }

    /// Classifies an exception from RocketMQ's remoting or gRPC client by the outcome of its last send attempt.
    static SendEnd of(Throwable thrown) {
        var cause = thrown.getCause();
        return switch (thrown) {
            case MQBrokerException rejected -> ofCode(rejected.getResponseCode());
            case TooManyRequestsException _ -> BUSY;
            case RemotingTimeoutException _, RemotingTooMuchRequestException _ -> TIMED_OUT;
            case StatusRuntimeException call
            when call.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED -> TIMED_OUT;
            case RejectedExecutionException _ -> failed("the client's own queue is full");
            default -> cause == null ? failed(summary(thrown)) : of(cause);
        };
    }

    /// Summarizes an exception without ids, ports and times, so that equal causes are counted together.
    private static String summary(Throwable thrown) {
        var line = String.valueOf(thrown.getMessage())
                .lines()
                .findFirst()
                .orElse("")
                .replaceAll("[0-9a-f]*[0-9][0-9a-f-]*", "#");
        return thrown.getClass().getSimpleName() + ": " + line.substring(0, Math.min(line.length(), CAUSE_CHARS));
    }

    String describe() {
        return kind == Kind.FAILED
                ? cause
                : kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
