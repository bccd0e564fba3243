// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.capacity;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.PlainSend;
import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.OwnCredentials;
import io.trijet.tools.wire.Requests;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The contents of a filled cluster: topics with one message each, and consumer groups that have each consumed all
/// queues of one topic. Validated on construction.
record Contents(int topics, int groups, int queues) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int IN_ONE_REQUEST = 500;
    private static final int CONNECTIONS = 16;
    private static final byte[] BODY = "x".repeat(100).getBytes(StandardCharsets.US_ASCII);

    Contents {
        if (topics < 1 || groups < 1 || queues < 1)
            throw new IllegalArgumentException("topics, groups and queues must be at least 1");
    }

    static String topic(int number) {
        return "topic-" + number;
    }

    static String group(int number) {
        return "group-" + number;
    }

    /// Returns the node settings that raise the limits enough for the planned topics and consumer groups, including
    /// a retry topic for each group.
    Map<String, String> settings() {
        int spare = 1_000;
        return Map.of(
                "max-topics", Integer.toString(topics + groups + spare),
                "max-subscription-groups", Integer.toString(groups + spare),
                "max-consumer-offsets", Long.toString((long) groups * queues + spare));
    }

    /// Returns the total number of consumer offsets in a cluster with `brokers` shards.
    long offsets(int brokers) {
        return (long) groups * queues * brokers;
    }

    void create(ClusterAdmin admin) throws Failure, InterruptedException {
        create(
                admin,
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                "topicConfigList",
                topics,
                i -> "{\"topicName\":\"" + topic(i) + "\",\"readQueueNums\":" + queues + ",\"writeQueueNums\":" + queues
                        + "}");
        create(
                admin,
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                "groupConfigList",
                groups,
                i -> "{\"groupName\":\"" + group(i) + "\"}");
    }

    private static void create(ClusterAdmin admin, int code, String name, int count, IntFunction<String> each)
            throws Failure, InterruptedException {
        for (var broker : admin.leaders().entrySet()) {
            try (var client = OwnCredentials.connect(broker.getValue(), TIMEOUT)) {
                for (int from = 0; from < count; from += IN_ONE_REQUEST) {
                    var list = IntStream.range(from, Math.min(count, from + IN_ONE_REQUEST))
                            .mapToObj(each)
                            .collect(Collectors.joining(","));
                    var body = ("{\"" + name + "\":[" + list + "]}").getBytes(StandardCharsets.UTF_8);
                    ask(client, code, Fields.of("bname", broker.getKey()), MemorySegment.ofArray(body));
                }
            } catch (IOException e) {
                throw unreachable(broker.getValue(), e);
            }
        }
    }

    /// Sends one message to the first queue of each topic, using the shards round-robin.
    void send(ClusterAdmin admin) throws Failure, InterruptedException {
        var brokers = admin.leaders().entrySet().stream().toList();
        runInParallel(topics, brokers.getFirst().getValue(), (client, number) -> {
            var broker = brokers.get(number % brokers.size()).getKey();
            var send = new PlainSend(topic(number), broker, TIMEOUT);
            ask(client, RequestCode.SEND_MESSAGE_V2, send.fields(), MemorySegment.ofArray(BODY));
        });
    }

    /// Commits an offset for each consumer group in every queue of its topic, on all shards.
    void consume(ClusterAdmin admin) throws Failure, InterruptedException {
        for (var broker : admin.leaders().entrySet())
            runInParallel(groups, broker.getValue(), (client, number) -> {
                for (int queue = 0; queue < queues; queue++) commit(client, broker.getKey(), number, queue);
            });
    }

    void commit(RemotingClient client, String broker, int group, int queue)
            throws IOException, Failure, InterruptedException {
        var fields = Fields.builder()
                .add("consumerGroup", group(group))
                .add("topic", topic(group % topics))
                .add("queueId", queue)
                .add("commitOffset", 0)
                .add("brokerName", broker)
                .build();
        ask(client, RequestCode.UPDATE_CONSUMER_OFFSET, fields, Response.NO_BODY);
    }

    /// An action for one numbered topic or group, run over a connection.
    private interface Step {
        void run(RemotingClient client, int number) throws IOException, Failure, InterruptedException;
    }

    /// Runs `step` for each number below `count`, in parallel over several connections to one node.
    private static void runInParallel(int count, Address address, Step step) throws Failure, InterruptedException {
        var parts = new ArrayList<Callable<Integer>>();
        for (int part = 0; part < CONNECTIONS; part++) {
            int first = part;
            parts.add(() -> {
                try (var client = OwnCredentials.connect(address, TIMEOUT)) {
                    for (int number = first; number < count; number += CONNECTIONS) step.run(client, number);
                }
                return first;
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var part : threads.invokeAll(parts)) part.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Failure failure) throw failure;
            throw unreachable(address, e);
        }
    }

    /// Sends a request, and retries while the broker rejects it, for example during a leader change. Throws if it
    /// is still rejected after `TIMEOUT`.
    private static void ask(RemotingClient client, int code, Fields fields, MemorySegment body)
            throws IOException, Failure, InterruptedException {
        var answer = Polling.poll(
                TIMEOUT, PAUSE, () -> client.call(code, fields, body), said -> said.code() == ResponseCode.SUCCESS);
        Requests.checked(client.address(), code, answer);
    }

    private static Failure unreachable(Address address, Exception why) {
        return new Failure(ExitCode.UNREACHABLE, address + " did not respond: " + why.getMessage(), "", why);
    }
}
