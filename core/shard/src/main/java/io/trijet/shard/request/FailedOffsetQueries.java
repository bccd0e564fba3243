// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Language;

/// Reports a temporary failure of an offset query in a way that makes the client try again. Stateless.
///
/// The C++ client, and the Java client before 5.0.0, take any error response to mean that their group has no offset. By
/// default they then start at the queue's end, and the group loses its backlog (RocketMQ:
/// `RemoteBrokerOffsetStore.readOffset`).
final class FailedOffsetQueries {
    private static final int FIRST_SAFE_JAVA_VERSION = ClientVersion.number("5.0.0");

    /// The offset by which the client's own offset store signals a failed query.
    private static final Response UNKNOWN_OFFSET = Response.ok(Fields.of("offset", "-2"));

    private FailedOffsetQueries() {}

    /// Returns true if the result is a temporary failure that the client would take for a missing offset.
    static boolean wouldBeMisread(ArrivedRequest request, Result result) {
        if (!(request.content() instanceof ConsumerRequest.QueryConsumerOffset)) return false;
        boolean isTemporary = result.code() == ResponseCode.SYSTEM_BUSY
                || result.code() == ResponseCode.SYSTEM_ERROR
                || result.code() == ResponseCode.SERVICE_NOT_AVAILABLE;
        if (!isTemporary) return false;
        var client = request.format();
        return client.language() == Language.CPP
                || (client.language() == Language.JAVA && client.version() < FIRST_SAFE_JAVA_VERSION);
    }

    /// Ends a query whose failure would be misread. The two clients need different signals: the C++ client misreads
    /// a closed connection too, and a Java lite pull consumer would cache a negative offset and not ask again.
    static void report(ArrivedRequest request, Result failure) {
        if (request.format().language() == Language.CPP) request.answer(UNKNOWN_OFFSET);
        else request.connection().close("a query for a consumer offset failed: " + failure.remark());
    }
}
