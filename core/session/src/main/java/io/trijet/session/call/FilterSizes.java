// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.grpc.wire.FilterExpression;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.TelemetryCommand;

/// Estimates the memory that a filter takes as a subscription, before it is split into tags. Pure.
public final class FilterSizes {
    private static final int TAG_BYTES = 72;

    /// The largest estimate that is split into tags, which takes several times that memory meanwhile. Such a filter
    /// must fit in the header of a forwarded request.
    private static final int MAX_BYTES = 4 << 20;

    private FilterSizes() {}

    /// Returns whether the request has a filter that is too large to parse.
    public static boolean isExceededBy(Object request) {
        if (request instanceof ReceiveMessageRequest receive) return of(receive.getFilterExpression()) > MAX_BYTES;
        return request instanceof TelemetryCommand command
                && command.getSettings().getSubscription().getSubscriptionsList().stream()
                        .anyMatch(each -> of(each.getExpression()) > MAX_BYTES);
    }

    public static long of(FilterExpression filter) {
        var text = filter.getExpression();
        long bytes = 2L * text.length();
        for (int at = text.indexOf("||"); at >= 0; at = text.indexOf("||", at + 2)) bytes += TAG_BYTES;
        return bytes;
    }
}
