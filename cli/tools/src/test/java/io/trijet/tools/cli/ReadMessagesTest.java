// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

final class ReadMessagesTest {
    private static List<MessageExt> batch(int queue, int from, int count) {
        return IntStream.range(from, from + count)
                .mapToObj(offset -> {
                    var message = new MessageExt();
                    message.setTopic("T");
                    message.setBrokerName("broker-a");
                    message.setQueueId(queue);
                    message.setQueueOffset(offset);
                    return message;
                })
                .toList();
    }

    @Test
    void only_the_requested_number_is_taken_and_the_next_offset_follows_them() {
        var one = new ReadMessages(1);
        assertThat(one.take(batch(0, 10, 8))).hasSize(1);
        assertThat(one.isComplete()).isTrue();
        assertThat(one.next()).isEqualTo(Map.of(new MessageQueue("T", "broker-a", 0), 11L));

        var ten = new ReadMessages(10);
        ten.take(batch(0, 0, 8));
        assertThat(ten.isComplete()).isFalse();
        assertThat(ten.take(batch(1, 100, 8))).hasSize(2);
        assertThat(ten.count()).isEqualTo(10);
        assertThat(ten.next())
                .isEqualTo(
                        Map.of(new MessageQueue("T", "broker-a", 0), 8L, new MessageQueue("T", "broker-a", 1), 102L));
    }

    @Test
    void without_a_number_all_are_taken() {
        var all = new ReadMessages(0);
        assertThat(all.take(batch(0, 0, 8))).hasSize(8);
        assertThat(all.isComplete()).isFalse();
    }
}
