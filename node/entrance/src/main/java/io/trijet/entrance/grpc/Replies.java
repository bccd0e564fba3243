// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.access.AccessControl;
import java.util.Optional;

/// The status of a gRPC answer that stands for a response of the remoting protocol. Pure.
final class Replies {
    static final Status OK = status(Code.OK, "OK");

    private Replies() {}

    static Status status(Code code, String message) {
        return Status.newBuilder().setCode(code).setMessage(message).build();
    }

    /// What is said to a client that has gone meanwhile is dropped; else it would be an exception.
    static void dropWhenGone(StreamObserver<?> reply) {
        if (reply instanceof ServerCallStreamObserver<?> call) call.setOnCancelHandler(() -> {});
    }

    /// `answer` is empty if none came in time.
    static Status of(Optional<Frame> answer) {
        if (answer.isEmpty()) return status(Code.PROXY_TIMEOUT, "no leader has answered in time; try again");
        if (AccessControl.isDenial(answer.get()))
            return status(Code.UNAUTHORIZED, String.valueOf(answer.get().remark()));
        int code = answer.get().code();
        return code == ResponseCode.SUCCESS
                ? OK
                : status(of(code), String.valueOf(answer.get().remark()));
    }

    private static Code of(int responseCode) {
        return switch (responseCode) {
            case ResponseCode.SYSTEM_BUSY, ResponseCode.POLLING_FULL -> Code.TOO_MANY_REQUESTS;
            case ResponseCode.TOPIC_NOT_EXIST -> Code.TOPIC_NOT_FOUND;
            case ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> Code.CONSUMER_GROUP_NOT_FOUND;
            case ResponseCode.NO_PERMISSION -> Code.FORBIDDEN;
            case ResponseCode.SUBSCRIPTION_PARSE_FAILED -> Code.ILLEGAL_FILTER_EXPRESSION;
            case ResponseCode.NO_MESSAGE -> Code.INVALID_RECEIPT_HANDLE;
            case ResponseCode.POLLING_TIMEOUT, ResponseCode.QUERY_NOT_FOUND -> Code.MESSAGE_NOT_FOUND;
            case ResponseCode.INVALID_PARAMETER, ResponseCode.MESSAGE_ILLEGAL, ResponseCode.ILLEGAL_OPERATION ->
                Code.BAD_REQUEST;
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> Code.UNSUPPORTED;
            case ResponseCode.FLUSH_DISK_TIMEOUT -> Code.MASTER_PERSISTENCE_TIMEOUT;
            case ResponseCode.FLUSH_SLAVE_TIMEOUT -> Code.SLAVE_PERSISTENCE_TIMEOUT;
            case ResponseCode.SLAVE_NOT_AVAILABLE -> Code.HA_NOT_AVAILABLE;
            default -> Code.INTERNAL_SERVER_ERROR;
        };
    }
}
