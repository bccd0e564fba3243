// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.peer.KafkaClient.OffsetListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// The official Kafka consumer, which reads all partitions of a topic from their beginning on its own thread. It is
/// called by reflection, like the producer in `KafkaClient`. Thread-safe.
///
/// It belongs to no consumer group, and so commits no offsets. A group would add the 50 partitions of
/// `__consumer_offsets` to Kafka's replication work, also under the loads that have no consumer.
public final class KafkaReader implements AutoCloseable {
    private static final String KAFKA = "org.apache.kafka.";
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    private final ClassLoader loader;
    private final String addresses;
    private final String topic;
    private final int partitionCount;
    private final OffsetListener listener;
    private final Thread thread =
            Thread.ofPlatform().name("kafka-reader").daemon().unstarted(this::run);
    private volatile boolean isClosed;

    KafkaReader(ClassLoader loader, String addresses, String topic, int partitionCount, OffsetListener listener) {
        this.loader = loader;
        this.addresses = addresses;
        this.topic = topic;
        this.partitionCount = partitionCount;
        this.listener = listener;
    }

    KafkaReader start() {
        thread.setContextClassLoader(loader);
        thread.start();
        return this;
    }

    private void run() {
        try (var consumer = open()) {
            consumer.getClass().getMethod("assign", Collection.class).invoke(consumer, partitions());
            read(consumer);
        } catch (Exception e) { // The client may throw any exception.
            System.err.println("trijet: Kafka's consumer failed: " + KafkaClient.reason(e));
        }
    }

    private AutoCloseable open() throws ReflectiveOperationException {
        var bytes = KAFKA + "common.serialization.ByteArrayDeserializer";
        var settings = Map.of(
                "bootstrap.servers", addresses,
                "key.deserializer", bytes,
                "value.deserializer", bytes,
                "auto.offset.reset", "earliest");
        var type = loader.loadClass(KAFKA + "clients.consumer.KafkaConsumer");
        return (AutoCloseable) type.getConstructor(Map.class).newInstance(settings);
    }

    private List<Object> partitions() throws ReflectiveOperationException {
        var newPartition = loader.loadClass(KAFKA + "common.TopicPartition").getConstructor(String.class, int.class);
        var partitions = new ArrayList<Object>();
        for (int i = 0; i < partitionCount; i++) partitions.add(newPartition.newInstance(topic, i));
        return partitions;
    }

    private void read(Object consumer) throws ReflectiveOperationException {
        var poll = consumer.getClass().getMethod("poll", Duration.class);
        var recordType = loader.loadClass(KAFKA + "clients.consumer.ConsumerRecord");
        var partition = recordType.getMethod("partition");
        var offset = recordType.getMethod("offset");
        while (!isClosed)
            for (var message : (Iterable<?>) poll.invoke(consumer, POLL_TIMEOUT))
                listener.at((int) partition.invoke(message), (long) offset.invoke(message));
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
