// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.grpc.wire.FilterExpression;

/// Estimates the memory that a filter takes as a subscription, before it is split into tags. Pure.
public final class FilterSizes {
    private static final int TAG_BYTES = 72;

    private FilterSizes() {}

    public static long of(FilterExpression filter) {
        var text = filter.getExpression();
        long bytes = 2L * text.length();
        for (int at = text.indexOf("||"); at >= 0; at = text.indexOf("||", at + 2)) bytes += TAG_BYTES;
        return bytes;
    }
}
