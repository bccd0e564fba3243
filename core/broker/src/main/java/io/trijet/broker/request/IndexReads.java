// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.ConsoleRequest;

/// Decides which requests wait until their leader has indexed what it has acknowledged. Pure.
///
/// A large batch is acknowledged first, and then indexed in steps. Its sender may look it up at once, or reset a group
/// to the end of its queue. Consumers are not concerned, because they come back for later messages.
final class IndexReads {
    /// More than the largest record. With a longer backlog, a query is answered from what is indexed, so that an
    /// overloaded leader can still be monitored.
    private static final long MAX_AWAITED_BYTES = 32 << 20;

    private IndexReads() {}

    static boolean mustWait(Object request, long unindexedBytes) {
        if (unindexedBytes == 0 || unindexedBytes > MAX_AWAITED_BYTES) return false;
        return switch (request) {
            case AdminRequest.ViewMessage _,
                    AdminRequest.QueryMessage _,
                    AdminRequest.ConsumeDirectly _,
                    AdminRequest.DescribeTopicStats _,
                    AdminRequest.DescribeConsumeStats _,
                    AdminRequest.DescribeAllConsumeStats _,
                    AdminRequest.DescribeConsumeTimes _,
                    AdminRequest.DescribeAccounts _,
                    AdminRequest.DescribeQueue _,
                    ConsoleRequest.DescribeMessageProgress _,
                    ConsoleRequest.ReadQueue _,
                    CatalogRequest.ResetOffset _ -> true;
            default -> false;
        };
    }
}
