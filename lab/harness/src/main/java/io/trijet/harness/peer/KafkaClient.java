// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// The official Kafka producer, loaded from the downloaded jars. Kafka is not on the class path, so the few methods
/// that a load needs are called by reflection. Any thread may send.
///
/// All settings are Kafka's defaults: `acks=all`, idempotence, and a `linger.ms` of 5 ms.
public final class KafkaClient implements AutoCloseable {
    private static final String CLIENTS = "org.apache.kafka.clients.producer.";
    private static final String SERIALIZER = "org.apache.kafka.common.serialization.ByteArraySerializer";

    private final URLClassLoader loader;
    private final String addresses;
    private final AutoCloseable producer;
    private final Constructor<?> newRecord;
    private final Method send;
    private final Method sendWithCallback;
    private final Class<?>[] callbackType;
    private final Method partitionsFor;
    private final Method partition;
    private final Method offset;

    /// Receives the partition and offset of a message.
    public interface OffsetListener {
        void at(int partition, long offset);
    }

    private KafkaClient(URLClassLoader loader, String addresses) throws ReflectiveOperationException {
        this.loader = loader;
        this.addresses = addresses;
        var producerType = loader.loadClass(CLIENTS + "KafkaProducer");
        var recordType = loader.loadClass(CLIENTS + "ProducerRecord");
        var serializer = loader.loadClass(SERIALIZER);
        var settings =
                Map.of("bootstrap.servers", addresses, "key.serializer", serializer, "value.serializer", serializer);
        newRecord = recordType.getConstructor(String.class, Object.class);
        send = producerType.getMethod("send", recordType);
        callbackType = new Class<?>[] {loader.loadClass(CLIENTS + "Callback")};
        sendWithCallback = producerType.getMethod("send", recordType, callbackType[0]);
        var metadataType = loader.loadClass(CLIENTS + "RecordMetadata");
        partition = metadataType.getMethod("partition");
        offset = metadataType.getMethod("offset");
        partitionsFor = producerType.getMethod("partitionsFor", String.class);
        producer = (AutoCloseable) producerType.getConstructor(Map.class).newInstance(settings);
    }

    /// Loads Kafka's client from the given jars and creates a producer, without waiting for the brokers.
    public static KafkaClient open(Path jars, String addresses) throws Failure {
        // This property is read once, when the logger in Kafka's jars is loaded.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
        var thread = Thread.currentThread();
        var usual = thread.getContextClassLoader();
        try {
            var loader = new URLClassLoader(urls(jars), ClassLoader.getPlatformClassLoader());
            // Kafka loads the classes named in its settings through the context class loader.
            thread.setContextClassLoader(loader);
            return new KafkaClient(loader, addresses);
        } catch (IOException | ReflectiveOperationException e) {
            throw new Failure(
                    ExitCode.INTERNAL, "Kafka's client in " + jars + " failed to start: " + reason(e), "delete it", e);
        } finally {
            thread.setContextClassLoader(usual);
        }
    }

    private static URL[] urls(Path jars) throws IOException {
        var urls = new ArrayList<URL>();
        try (var files = Files.newDirectoryStream(jars, "*.jar")) {
            for (var file : files) urls.add(file.toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }

    static Throwable reason(Throwable thrown) {
        return thrown instanceof InvocationTargetException wrapped && wrapped.getCause() != null
                ? wrapped.getCause()
                : thrown;
    }

    /// Returns the topic's number of partitions, waiting up to a minute for the brokers to create the topic.
    public int partitions(String topic) throws Failure {
        try {
            return ((Collection<?>) partitionsFor.invoke(producer, topic)).size();
        } catch (ReflectiveOperationException e) {
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    "Kafka has no topic " + topic + ": " + reason(e).getMessage(),
                    "the machine may be overloaded; retry",
                    e);
        }
    }

    /// Sends a message. The future completes when the message is acknowledged, or fails with the cause.
    public Future<?> send(String topic, byte[] body) {
        try {
            return (Future<?>) send.invoke(producer, newRecord.newInstance(topic, body));
        } catch (ReflectiveOperationException e) {
            return CompletableFuture.failedFuture(reason(e));
        }
    }

    /// Sends a message without waiting. `done` receives the error, or nothing if the message was acknowledged.
    public void send(String topic, byte[] body, Consumer<Optional<Throwable>> done) {
        // Kafka calls only `onCompletion(metadata, exception)`.
        var callback = Proxy.newProxyInstance(loader, callbackType, (_, _, arguments) -> {
            done.accept(Optional.ofNullable((Throwable) arguments[1]));
            return null;
        });
        try {
            sendWithCallback.invoke(producer, newRecord.newInstance(topic, body), callback);
        } catch (ReflectiveOperationException e) {
            done.accept(Optional.of(reason(e)));
        }
    }

    /// Reports where a message was stored. `metadata` is the result of its send's future.
    public void locate(Object metadata, OffsetListener listener) {
        try {
            listener.at((int) partition.invoke(metadata), (long) offset.invoke(metadata));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Starts a consumer of the topic, which the brokers create if necessary. Close it before this client.
    public KafkaReader read(String topic, OffsetListener listener) throws Failure {
        return new KafkaReader(loader, addresses, topic, partitions(topic), listener).start();
    }

    @Override
    public void close() {
        try (loader) {
            producer.close();
        } catch (Exception e) { // `close` may throw any exception.
            System.err.println("trijet: Kafka's client did not shut down cleanly: " + e.getMessage());
        }
    }
}
