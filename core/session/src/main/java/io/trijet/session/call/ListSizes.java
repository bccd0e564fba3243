// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.grpc.wire.MessageQueue;
import io.trijet.grpc.wire.Settings;

/// Estimates the memory of unusually long lists in a request that stays on the heap. An element can take as little as
/// one byte of the request. Pure.
public final class ListSizes {
    private static final int ELEMENT_BYTES = 96;
    /// The number of elements that the fixed size of a call stands for.
    private static final int USUAL_COUNT = 16;

    private ListSizes() {}

    public static long of(MessageQueue queue) {
        return of(queue.getBroker().getEndpoints().getAddressesCount() + queue.getAcceptMessageTypesCount());
    }

    /// Returns the size of the lists other than topics and subscriptions.
    public static long of(Settings settings) {
        return of(settings.getAccessPoint().getAddressesCount()
                + settings.getMetric().getEndpoints().getAddressesCount()
                + settings.getBackoffPolicy().getCustomizedBackoff().getNextCount());
    }

    private static long of(int elementCount) {
        return (long) ELEMENT_BYTES * Math.max(0, elementCount - USUAL_COUNT);
    }
}
