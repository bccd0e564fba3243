// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.ResponseCode;

/// One queue of a POP consumer. It acknowledges or postpones each message once, with a receipt that may be long out of
/// date, and pops again when its batch is done.
record PopAssignment(Subscriber subscriber, QueueRequests requests) implements Subscriber.Assignment {
    private static final long INVISIBLE_MILLIS = 5_000;
    private static final long LATER_RETRY_MILLIS = 300;

    @Override
    public void start() {
        var process = requests.process();
        var pop = ClientRequests.pop(subscriber.group, requests.queue(), INVISIBLE_MILLIS, QueueRequests.HOLD_MILLIS);
        int count = subscriber.kind == Subscriber.Kind.ORDERED_POP ? 1 : QueueRequests.BATCH_COUNT;
        requests.poll(ClientRequests.with(pop, "maxMsgNums", Integer.toString(count)), response -> {
            if (ClientProcess.isSuccess(response)) {
                var batch = PopProtocol.popped(requests.queue().broker(), response.orElseThrow());
                subscriber.whenReady(process, () -> {
                    batch.forEach(this::consume);
                    start();
                });
            } else {
                boolean isEmpty = response.isPresent() && response.get().code() == ResponseCode.POLLING_TIMEOUT;
                process.after(isEmpty ? 1 : ClientProcess.BACKOFF_MILLIS, this::start);
            }
        });
    }

    private void consume(PopProtocol.Popped popped) {
        long retryMillis = popped.given().attempt() == 1 ? Subscriber.FIRST_RETRY_MILLIS : LATER_RETRY_MILLIS;
        requests.request(
                subscriber.consume(popped.given().message().id())
                        ? PopProtocol.acknowledge(subscriber.group, popped)
                        : PopProtocol.postpone(subscriber.group, popped, retryMillis),
                _ -> {});
    }
}
