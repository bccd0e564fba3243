// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.security;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;

/// An application that sends one message after the other until it is stopped, and remembers how that went.
final class SteadySender implements AutoCloseable {
    static final String TAG = "steady";
    /// Leaves the processors to the cluster, and little to read back.
    private static final long PAUSE_NANOS = 5_000_000;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean isClosed;

    SteadySender(DefaultMQProducer producer, String topic) {
        thread = Thread.ofPlatform().name("sends to " + topic).start(() -> send(producer, topic));
    }

    private void send(DefaultMQProducer producer, String topic) {
        for (int i = 0; !isClosed; i++) {
            LockSupport.parkNanos(PAUSE_NANOS);
            try {
                Message message = new Message(topic, TAG, "key " + i, new byte[100]);
                producer.send(message);
                acknowledged.add(message.getKeys());
            } catch (Exception e) {
                failures.add(e);
            }
        }
    }

    /// The keys of the messages.
    Set<String> acknowledged() {
        return acknowledged;
    }

    List<Exception> failures() {
        return List.copyOf(failures);
    }

    /// Waits until the last message is sent.
    void stop() throws InterruptedException {
        isClosed = true;
        thread.join();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
