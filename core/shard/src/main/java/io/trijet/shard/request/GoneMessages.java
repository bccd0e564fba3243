// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;

/// The error for a request whose message does not exist, so that a retry cannot succeed. Pure.
///
/// RocketMQ has no response code for it. A header field distinguishes it from other system errors, also after the
/// request was forwarded.
public final class GoneMessages {
    private static final String FIELD = "trijetGone";

    private GoneMessages() {}

    public static Response rejection(String remark) {
        return new Response(ResponseCode.SYSTEM_ERROR, remark, Fields.of(FIELD, "true"), Response.NO_BODY);
    }

    public static boolean isGone(Result result) {
        return result instanceof Response response && response.fields().get(FIELD) != null;
    }
}
