// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.ReplicationConfig;
import io.trijet.storage.Retention;
import io.trijet.storage.index.IndexConfig;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/// Settings and requests for tests in which the log is deleted soon.
public final class SmallLog {
    private SmallLog() {}

    public static UnaryOperator<NodeConfig.Settings> keeping(Duration time, long bytes) {
        return settings -> {
            var usual = settings.replication();
            var limits = new ReplicationConfig.Limits(1 << 20, 1 << 20, 1 << 20);
            return settings.with(new IndexConfig(10, 1 << 18))
                    .with(new Retention.Limits(time, bytes, 85, 95))
                    .with(new ReplicationConfig(
                            usual.flush(), usual.pace(), usual.shipping(), limits, usual.elections()))
                    .with(settings.limits()
                            .with(Limit.CHECKPOINT_LOG_BYTES, 1 << 18)
                            .with(Limit.RETENTION_INTERVAL, Duration.ofSeconds(1)));
        };
    }

    /// Writes about so many megabytes to another topic, and lets retention run.
    public static void fill(ConsumerWorld world, int megabytes) {
        for (int i = 0; i < 10 * megabytes; i++) world.send("filler", 0, "x".repeat(100_000));
        world.world.runFor(20 * SECOND);
    }

    /// The oldest messages that queue 0 of the topic serves.
    public static List<StoredMessage> oldest(ConsumerWorld world, String topic) {
        var answer = pull(world, topic, 0);
        if (answer.code() == ResponseCode.PULL_OFFSET_MOVED)
            answer = pull(world, topic, ConsumerWorld.number(answer, "minOffset"));
        return answer.code() == ResponseCode.SUCCESS ? ConsumerWorld.messages(answer) : List.of();
    }

    private static Frame pull(ConsumerWorld world, String topic, long offset) {
        return world.ask(
                world.leader(),
                world.connect(),
                RequestCode.PULL_MESSAGE,
                ConsumerWorld.pull("reader", topic, 0, offset, 4, 0, "*", 0));
    }

    public static void sendBack(ConsumerWorld world, StoredMessage message, int delayLevel) {
        var fields = Fields.builder()
                .add("offset", message.physicalOffset())
                .add("group", "g")
                .add("delayLevel", delayLevel)
                .build();
        assertThat(world.ask(world.leader(), world.connect(), RequestCode.CONSUMER_SEND_MSG_BACK, fields)
                        .code())
                .isZero();
    }

    public static String delay(long millis) {
        return "TIMER_DELAY_MS\u0001" + millis + "\u0002";
    }
}
