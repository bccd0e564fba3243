// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.environment.Address;
import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.Language;
import io.trijet.tools.exit.Failure;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// Creates the benchmark's topics on a broker, and fills them with pipelined sends. Owned by one thread.
final class AgedTraffic {
    static final int QUEUES_PER_TOPIC = 8;

    /// The topic of the measured producer.
    static final String LIVE = "live";

    /// The topic that is consumed or copied. Its messages are about 8 % of the log.
    static final String SPARSE = "sparse";

    /// The approximate size in the log of a sparse message and the batch that follows it.
    private static final int PAIR_BYTES = 16 << 10;

    /// An upper bound on what Trijet adds to a body in the log.
    static final int RECORD_OVERHEAD_BYTES = 240;

    private static final int SPARSE_BYTES = 1024;
    private static final int BULK_BYTES = 700;
    private static final int BULK_BATCH = 16;
    private static final int TINY_BATCH = 100;
    private static final int WARM_UP_SENDS = 10_000;
    private static final int MAX_IN_FLIGHT = 400;
    private static final int WRITE_BYTES = 1 << 16;
    private static final String KEPT_A_YEAR = "+reserve.time=8760";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final MeasuredBroker broker;
    private final int burstCount;
    private final List<String> keptTopics = new ArrayList<>();
    private final List<byte[]> bulkSends = new ArrayList<>();
    private final List<byte[]> sparseSends = new ArrayList<>();
    private int pairCount;

    /// Creates traffic in which `burstCount` successive sparse messages go to the same queue.
    AgedTraffic(MeasuredBroker broker, int burstCount) {
        this.burstCount = burstCount;
        this.broker = broker;
    }

    void createTopics(int keptCount, int bulkCount) throws Failure, IOException, InterruptedException {
        create(LIVE, "");
        create(SPARSE, "");
        sparseSends.addAll(sends(SPARSE, 1, SPARSE_BYTES));
        for (int i = 0; i < keptCount; i++) {
            create("k" + i, KEPT_A_YEAR);
            keptTopics.add("k" + i);
        }
        for (int i = 0; i < bulkCount; i++) {
            create("b" + i, "");
            bulkSends.addAll(sends("b" + i, BULK_BATCH, BULK_BYTES));
        }
    }

    /// Gives the sparse topic a longer retention than the log's.
    void keepSparse() throws Failure, IOException, InterruptedException {
        create(SPARSE, KEPT_A_YEAR);
    }

    private void create(String topic, String attributes) throws Failure, IOException, InterruptedException {
        var fields = Fields.builder()
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", QUEUES_PER_TOPIC)
                .add("writeQueueNums", QUEUES_PER_TOPIC)
                .add("perm", Permission.READ_WRITE)
                .add("topicFilterType", "SINGLE_TAG")
                .add("order", false)
                .add("attributes", attributes);
        send(List.of(encode(RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build(), Response.NO_BODY)));
    }

    /// Encodes a send for each queue that has a longer retention.
    List<byte[]> keptSends(int bodyBytes) {
        return keptTopics.stream()
                .flatMap(topic -> sends(topic, 1, bodyBytes).stream())
                .toList();
    }

    /// Appends about `bytes` of sparse and bulk messages to the log.
    void sendMixed(long bytes) throws Failure, IOException, InterruptedException {
        var requests = new ArrayList<byte[]>();
        for (long sent = 0; sent < bytes; sent += PAIR_BYTES, pairCount++) {
            requests.add(sparseSends.get(pairCount / burstCount % sparseSends.size()));
            requests.add(bulkSends.get(pairCount % bulkSends.size()));
        }
        send(requests);
    }

    /// Sends 800 messages that take little of the log.
    void sendTinyBatches() throws Failure, IOException, InterruptedException {
        send(sends(LIVE, TINY_BATCH, 1));
    }

    /// Sends enough messages for a newly started broker to compile its send path.
    void warmUp() throws Failure, IOException, InterruptedException {
        send(repeat(sends(LIVE, 1, 1), WARM_UP_SENDS / QUEUES_PER_TOPIC));
    }

    /// Returns the number of queues, including those of the live and sparse topics.
    int queueCount() {
        return bulkSends.size() + (keptTopics.size() + 2) * QUEUES_PER_TOPIC;
    }

    /// Returns the number of messages sent to the sparse topic, in whole rounds over its queues.
    int sparseCount() {
        return pairCount - pairCount % (burstCount * QUEUES_PER_TOPIC);
    }

    private static List<byte[]> repeat(List<byte[]> requests, int count) {
        return Collections.nCopies(count, requests).stream()
                .flatMap(List::stream)
                .toList();
    }

    /// Encodes a send for each queue of a topic.
    private List<byte[]> sends(String topic, int batch, int bodyBytes) {
        var one = MemorySegment.ofArray(new byte[bodyBytes]).fill((byte) 'x');
        var part = new BatchBody.Part(0, one, MessageProperties.ofEncoded(""));
        var body = batch == 1 ? one : BatchBody.encode(Collections.nCopies(batch, part));
        int code = batch == 1 ? RequestCode.SEND_MESSAGE_V2 : RequestCode.SEND_BATCH_MESSAGE;
        return IntStream.range(0, QUEUES_PER_TOPIC)
                .mapToObj(queue -> encode(code, header(topic, queue, batch > 1), body))
                .toList();
    }

    /// Returns the fields of `SendMessageRequestHeaderV2`. Without a born timestamp, a request can be reused
    /// forever.
    private Fields header(String topic, int queue, boolean isBatch) {
        return Fields.builder()
                .add("a", "trijet-bench")
                .add("b", topic)
                .add("c", "TBW102")
                .add("d", QUEUES_PER_TOPIC)
                .add("e", queue)
                .add("f", 0)
                .add("g", 0)
                .add("h", 0)
                .add("m", isBatch)
                .add("n", broker.brokerName())
                .build();
    }

    private static byte[] encode(int code, Fields fields, MemorySegment body) {
        var frame =
                new Frame(HeaderEncoding.ROCKETMQ, code, Language.JAVA, FrameCodec.VERSION, 0, 0, null, fields, body);
        return FrameCodec.encode(frame).toArray(ValueLayout.JAVA_BYTE);
    }

    /// Executes each request at least once.
    void send(List<byte[]> requests) throws Failure, IOException, InterruptedException {
        var leader = broker.addresses().getFirst();
        var rest = new ArrayList<>(requests);
        Polling.retry(TIMEOUT, PAUSE, () -> drain(leader, rest));
    }

    /// Sends requests in windows, and removes each window from the list once all of it has succeeded.
    private static void drain(Address address, List<byte[]> requests) throws IOException {
        try (var socket = new Socket(address.host(), address.port())) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            var out = new BufferedOutputStream(socket.getOutputStream(), WRITE_BYTES);
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (!requests.isEmpty()) {
                var window = requests.subList(0, Math.min(MAX_IN_FLIGHT, requests.size()));
                for (var request : window) out.write(request);
                out.flush();
                for (var _ : window) requireSuccess(in);
                window.clear();
            }
        }
    }

    private static void requireSuccess(DataInputStream in) throws IOException {
        int length = in.readInt();
        var bytes = ByteBuffer.allocate(Integer.BYTES + length).putInt(length).array();
        in.readFully(bytes, Integer.BYTES, length);
        try {
            var response = FrameCodec.decode(MemorySegment.ofArray(bytes), Limits.DEFAULT);
            if (response.code() != ResponseCode.SUCCESS)
                throw new IOException("the broker rejected a request: " + response.remark());
        } catch (MalformedFrameException e) {
            throw new IOException("the broker's response is malformed", e);
        }
    }
}
