// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.integration.cluster.TestCluster;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;
import org.awaitility.Awaitility;

/// An application with the official client that sends one message after the other, and keeps what failed.
final class SteadyProducer implements AutoCloseable {
    /// Leaves the processors to the cluster.
    private static final long PAUSE_NANOS = 5_000_000;

    private final DefaultMQProducer producer;
    private final Thread thread = Thread.ofVirtual().unstarted(this::send);
    private final AtomicLong acknowledged = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean isOver;

    private SteadyProducer(DefaultMQProducer producer) {
        this.producer = producer;
    }

    static SteadyProducer start(String namesrv, RPCHook user) throws MQClientException {
        DefaultMQProducer producer = new DefaultMQProducer(Clients.unique("steady"), user);
        producer.setNamesrvAddr(namesrv);
        producer.setInstanceName(Clients.unique("steady"));
        // Nodes that are drained wait for clients to turn to others.
        producer.setPollNameServerInterval(1_000);
        producer.start();
        SteadyProducer steady = new SteadyProducer(producer);
        steady.thread.start();
        steady.awaitMore(20);
        return steady;
    }

    private void send() {
        while (!isOver) {
            LockSupport.parkNanos(PAUSE_NANOS);
            try {
                SendStatus status = producer.send(new Message("steady", "hello".getBytes(UTF_8)))
                        .getSendStatus();
                if (status == SendStatus.SEND_OK) acknowledged.incrementAndGet();
                else failures.add(status.toString());
            } catch (Exception e) {
                failures.add(e.toString());
            }
        }
    }

    void awaitMore(int count) {
        long wanted = acknowledged.get() + count;
        Awaitility.await(count + " more messages")
                .atMost(TestCluster.PATIENCE)
                .until(() -> acknowledged.get() >= wanted);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        isOver = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.shutdown();
    }
}
