// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.jspecify.annotations.Nullable;

/// Outcome of one send, as far as its sender can know.
public enum AckStatus {
    /// The broker acknowledged the message as committed.
    ACKNOWLEDGED,
    /// The broker stored the message, but did not confirm its flush or replication (response codes 10, 11 and 12).
    STORED_NOT_SAFE,
    /// The broker rejected the message, or never received it.
    FAILED,
    /// No response arrived, so the message may or may not be stored.
    UNKNOWN;

    public static AckStatus of(SendStatus status) {
        return status == SendStatus.SEND_OK ? ACKNOWLEDGED : STORED_NOT_SAFE;
    }

    /// Classifies a remoting response code.
    public static AckStatus ofCode(int code) {
        return switch (code) {
            case 0 -> ACKNOWLEDGED;
            case 10, 11, 12 -> STORED_NOT_SAFE;
            default -> FAILED;
        };
    }

    /// Classifies a send that failed with an exception in the official client. The exception describes only the
    /// last attempt, so an earlier attempt that timed out goes unnoticed. A client exception without a cause means
    /// that the message was never sent.
    public static AckStatus of(Throwable thrown) {
        if (thrown instanceof MQClientException && thrown.getCause() == null) return FAILED;
        for (@Nullable Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof MQBrokerException || cause instanceof RemotingConnectException) return FAILED;
        }
        return UNKNOWN;
    }
}
