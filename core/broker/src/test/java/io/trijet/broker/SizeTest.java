// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.replication.ReplicationMode;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cost of frequent work, which is the same however much a cluster holds.
///
/// Work is counted, not timed: by the bytes that are allocated, of which every copy of a state makes many. The
/// whole cluster runs on the thread of the test.
class SizeTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b");
    private static final int FEW = 200;
    private static final int MANY = 9_000;
    /// Some nodes more on the way to what changed. One copy of all topics takes more.
    private static final long ROOM_BYTES = 200_000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /// A cluster of two nodes with so many topics and as many groups, half of which have an offset and a tenth a quota.
    /// Takes no checkpoints.
    private static final class Filled {
        final TestCluster cluster = new TestCluster(
                ReplicationMode.SYNC,
                2,
                NAMES,
                settings -> settings.with(BrokerLimits.defaults()
                        .with(Limit.CHECKPOINT_INTERVAL, Duration.ofHours(1))
                        .with(Limit.CHECKPOINT_LOG_BYTES, Long.MAX_VALUE)
                        .with(Limit.RETENTION_INTERVAL, Duration.ofHours(1))));
        final TestClient client;

        Filled(int count) {
            cluster.start();
            client = new TestClient(cluster, cluster.node(0));
            for (int from = 0; from < count; from += FEW) {
                create(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                        "topicConfigList",
                        from,
                        i -> "{\"topicName\":\"topic-" + i + "\",\"readQueueNums\":4,\"writeQueueNums\":4}");
                create(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                        "groupConfigList",
                        from,
                        i -> "{\"groupName\":\"group-" + i + "\"}");
            }
            for (int i = 0; i < count; i += 10) setQuota(i);
            for (int i = 0; i < count; i += 2) client.send(RequestCode.UPDATE_CONSUMER_OFFSET, progress(i, 1));
            cluster.until(() -> cluster.node(1).shard().state().offsetCount() == count / 2);
        }

        private void create(int code, String name, int from, IntFunction<String> each) {
            var list = IntStream.range(from, from + FEW).mapToObj(each).collect(Collectors.joining(","));
            for (var broker : NAMES)
                done(client.ask(
                        code, Fields.of("bname", broker), TestClient.bytes("{\"" + name + "\":[" + list + "]}")));
        }

        void setQuota(int group) {
            var change = new SettingsChange(new TreeMap<>(Map.of("quota-out", "100/s")), List.of());
            done(client.ask(RequestCode.CHANGE_SETTINGS, Fields.of("scope", "group:group-" + group), change.encode()));
        }

        static Fields progress(int number, long offset) {
            return Fields.builder()
                    .add("consumerGroup", "group-" + number)
                    .add("topic", "topic-" + number)
                    .add("queueId", 0)
                    .add("commitOffset", offset)
                    .build();
        }

        void promote(int node) {
            var broker = cluster.node(node).broker();
            broker.promote(NAMES.getFirst(), false, _ -> {});
            cluster.until(
                    () -> cluster.node(node).leads(0) && !cluster.node(1 - node).leads(0));
        }
    }

    private static void done(Frame answer) {
        assertThat(answer.code()).as(answer.remark()).isZero();
    }

    /// Activity of a cluster that must not cost more when the cluster holds more.
    private record Activity(String name, Consumer<Filled> work) {}

    private static final List<Activity> ACTIVITIES = List.of(
            new Activity("a second without clients", filled -> filled.cluster.pass(Duration.ofSeconds(1))),
            new Activity("a look from outside", filled -> filled.cluster.node(0).view()),
            new Activity("a commit of an offset", filled -> {
                done(filled.client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, Filled.progress(8, 2)));
                filled.cluster.pass(Duration.ofMillis(250));
            }),
            new Activity("a new topic", filled -> {
                done(filled.client.sendMessage("new", "a send makes it"));
                filled.cluster.pass(Duration.ofMillis(10));
            }),
            new Activity("a new quota", filled -> filled.setQuota(1)),
            new Activity("a lead that is lost and won back", filled -> {
                filled.promote(1);
                filled.promote(0);
            }));

    @Test
    @Tag("long")
    void routine_work_allocates_no_more_in_a_large_cluster_than_in_a_small_one() {
        var small = new Filled(FEW);
        var large = new Filled(MANY);
        for (var activity : ACTIVITIES) {
            long min = bytesOf(() -> activity.work.accept(small));
            assertThat(bytesOf(() -> activity.work.accept(large)))
                    .as("bytes allocated by %s; %d where there are few topics", activity.name, min)
                    .isLessThan(min + ROOM_BYTES);
        }
    }

    private static long bytesOf(Runnable work) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        work.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
