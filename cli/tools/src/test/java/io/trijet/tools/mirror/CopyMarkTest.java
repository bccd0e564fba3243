// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

final class CopyMarkTest {
    private static MessageExt original() {
        var message = new MessageExt();
        message.setTopic("orders");
        message.setBrokerName("broker-a");
        message.setQueueId(3);
        message.setQueueOffset(41);
        message.setBornTimestamp(1_000);
        message.setStoreTimestamp(1_200);
        message.setFlag(7);
        message.setBody(new byte[] {1, 2});
        message.setKeys("k1");
        message.setTags("t");
        message.putUserProperty("colour", "green");
        return message;
    }

    @Test
    void a_copy_has_what_the_application_gave_the_original_and_says_where_it_is_from() {
        var original = original();
        MessageAccessor.putProperty(original, "UNIQ_KEY", "unique");
        var copy = CopyMark.copy(original, "site");

        assertThat(copy.getTopic()).isEqualTo("orders");
        assertThat(copy.getBody()).containsExactly(1, 2);
        assertThat(copy.getFlag()).isEqualTo(7);
        assertThat(copy.getProperties())
                .containsEntry("KEYS", "k1")
                .containsEntry("TAGS", "t")
                .containsEntry("UNIQ_KEY", "unique")
                .containsEntry("colour", "green")
                .containsEntry("MIRRORED_SENT_AT", "1000")
                .containsEntry("MIRRORED_STORED_AT", "1200");
        var mark = CopyMark.of(copy).orElseThrow();
        assertThat(mark).isEqualTo(new CopyMark("site", "broker-a", 3, 41));
        assertThat(mark.isFrom("site", new MessageQueue("orders", "broker-a", 3)))
                .isTrue();
        assertThat(mark.isFrom("other", new MessageQueue("orders", "broker-a", 3)))
                .isFalse();
        assertThat(mark.isFrom("site", new MessageQueue("orders", "broker-a", 2)))
                .isFalse();
    }

    @Test
    void what_happened_to_the_original_does_not_happen_to_the_copy_again() {
        var original = original();
        for (var name :
                new String[] {"DELAY", "TIMER_DELAY_MS", "TIMER_DELIVER_MS", "TRAN_MSG", "PGROUP", "MAX_OFFSET"})
            MessageAccessor.putProperty(original, name, "5");
        assertThat(CopyMark.copy(original, "site").getProperties())
                .doesNotContainKeys("DELAY", "TIMER_DELAY_MS", "TIMER_DELIVER_MS", "TRAN_MSG", "PGROUP", "MAX_OFFSET");
    }

    @Test
    void a_message_without_a_whole_mark_is_no_copy() {
        var message = new Message("orders", new byte[0]);
        assertThat(CopyMark.of(message)).isEmpty();
        for (var text : new String[] {"", "a/b/c", "a/b/x/1", "a/b/1/2/3"}) {
            message.putUserProperty(CopyMark.PLACE, text.isEmpty() ? "-" : text);
            assertThat(CopyMark.of(message)).as(text).isEmpty();
        }
    }
}
