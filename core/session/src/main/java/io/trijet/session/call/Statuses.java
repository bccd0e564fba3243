// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.dispatch.access.AccessControl;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import java.util.List;

/// The statuses in the responses to version 5 clients. Pure.
public final class Statuses {
    public static final Status OK = of(Code.OK, "OK");

    private Statuses() {}

    public static Status of(Code code, String message) {
        return Status.newBuilder().setCode(code).setMessage(message).build();
    }

    /// Maps a broker result to a status.
    public static Status of(Result result) {
        if (result.code() == ResponseCode.SUCCESS) return OK;
        if (result instanceof Result.Unknown) return of(Code.PROXY_TIMEOUT, "no leader responded in time; try again");
        return of(
                AccessControl.isDenial(result) ? Code.UNAUTHORIZED : of(result.code()),
                String.valueOf(result.remark()));
    }

    /// Returns a call's overall status, given the statuses of its entries.
    public static Status summary(List<Status> statuses) {
        if (statuses.isEmpty()) return OK;
        for (var status : statuses)
            if (status.getCode() != statuses.getFirst().getCode())
                return of(Code.MULTIPLE_RESULTS, "see the status of each entry");
        return statuses.getFirst();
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

    /// Returns the status for a call that its client should repeat later.
    public static Status busy(String why) {
        return of(Code.TOO_MANY_REQUESTS, why);
    }
}
