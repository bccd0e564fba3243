// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.json.Json;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Figures that `clusterList` and RocketMQ's exporter read about one broker (28).
final class RuntimeInfoTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final ClientLine consumer = world.connect();

    private Map<String, String> table() {
        var answer = world.ask(world.leader(), consumer, RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE);
        return KvTable.fromJson(Json.read(answer.body())).table();
    }

    private static String value(Map<String, String> table, String key) {
        var value = table.get(key);
        if (value == null) throw new AssertionError("no " + key + " in " + table);
        return value;
    }

    private void consume(int messages) {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        for (int i = 0; i < messages; i++) world.send("T", 0, "hello");
        world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, messages, 0, 0, null, 1));
        world.world.runFor(2 * SECOND);
    }

    @Test
    void rates_and_times_are_measured() {
        consume(20);
        var table = table();
        assertThat(table).containsEntry("putMessageTimesTotal", "20").containsEntry("msgGetTotalTodayNow", "20");
        assertThat(Long.parseLong(value(table, "putMessageSizeTotal"))).isGreaterThan(20 * 91);
        for (var rate : new String[] {"putTps", "getTransferredTps", "getTotalTps", "getFoundTps", "getMissTps"})
            assertThat(Double.parseDouble(value(table, rate).split(" ", -1)[0]))
                    .as(rate)
                    .isPositive();
        world.world.runFor(60 * SECOND);
        int counted = 0;
        for (var times : value(table(), "putMessageDistributeTime").split(" ", -1))
            counted += Integer.parseInt(times.split(":", -1)[1]);
        assertThat(counted).isGreaterThanOrEqualTo(20);
    }

    @Test
    void messages_that_wait_for_their_time_are_counted() {
        world.createTopic("T", 4);
        for (int i = 0; i < 5; i++) world.send("T", 0, "in an hour", "TIMER_DELAY_SEC\u00013600\u0002");
        world.send("T", 0, "in 1 s", "DELAY\u00011\u0002");
        world.world.runFor(5 * SECOND);
        var table = table();
        assertThat(table).containsEntry("timerCongestNum", "5");
        assertThat(Double.parseDouble(value(table, "timerEnqueueTps"))).isPositive();
        assertThat(Double.parseDouble(value(table, "timerDequeueTps"))).isPositive();
    }

    @Test
    void each_delay_level_reports_how_many_messages_were_delivered_and_stored() {
        world.createTopic("T", 4);
        for (int i = 0; i < 3; i++) world.send("T", 0, "in 1 s", "DELAY\u00011\u0002");
        for (int i = 0; i < 2; i++) world.send("T", 0, "in 10 s", "DELAY\u00013\u0002");
        world.world.runFor(5 * SECOND);
        world.send("T", 0, "in 10 s", "DELAY\u00013\u0002");
        assertThat(table())
                .containsEntry("scheduleMessageOffset_1", "3,3")
                .containsEntry("scheduleMessageOffset_3", "0,3")
                .doesNotContainKey("scheduleMessageOffset_2");
        world.world.runFor(7 * SECOND);
        assertThat(table()).containsEntry("scheduleMessageOffset_3", "2,3");
        world.world.runFor(5 * SECOND);
        assertThat(table()).containsEntry("scheduleMessageOffset_3", "3,3");
    }

    @Test
    void message_totals_separate_this_morning_from_now() {
        consume(3);
        world.leader().machine().clock().jumpWall(Duration.ofDays(1).toMillis());
        // A node alone believes that after ten minutes.
        world.world.runFor(602 * SECOND);
        world.send("T", 0, "hello");
        assertThat(table())
                .containsEntry("msgPutTotalYesterdayMorning", "0")
                .containsEntry("msgPutTotalTodayMorning", "3")
                .containsEntry("msgPutTotalTodayNow", "4")
                .containsEntry("msgGetTotalTodayMorning", "3");
    }

    @Test
    void the_exporter_finds_every_key_that_it_parses() {
        var table = table();
        assertThat(table)
                .containsKeys(
                        "bootTimestamp",
                        "brokerVersion",
                        "brokerVersionDesc",
                        "commitLogDiskRatio",
                        "commitLogMaxOffset",
                        "commitLogMinOffset",
                        "consumeQueueDiskRatio",
                        "dispatchBehindBytes",
                        "dispatchMaxBuffer",
                        "earliestMessageTimeStamp",
                        "getMessageEntireTimeMax",
                        "getTransferedTps",
                        "pageCacheLockTimeMills",
                        "pullThreadPoolQueueCapacity",
                        "pullThreadPoolQueueHeadWaitTimeMills",
                        "pullThreadPoolQueueSize",
                        "putMessageAverageSize",
                        "putMessageEntireTimeMax",
                        "queryThreadPoolQueueCapacity",
                        "queryThreadPoolQueueHeadWaitTimeMills",
                        "queryThreadPoolQueueSize",
                        "remainTransientStoreBufferNumbs",
                        "runtime",
                        "sendThreadPoolQueueCapacity",
                        "sendThreadPoolQueueHeadWaitTimeMills",
                        "sendThreadPoolQueueSize",
                        "startAcceptSendRequestTimeStamp");
        assertThat(table.get("commitLogDirCapacity")).matches("Total : [0-9.]+ GiB, Free : [0-9.]+ GiB\\.");
        assertThat(table.get("remainHowManyDataToFlush")).matches("[0-9]+ B");
    }
}
