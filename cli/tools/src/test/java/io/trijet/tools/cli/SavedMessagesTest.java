// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.junit.jupiter.api.Test;

final class SavedMessagesTest {
    @Test
    void a_message_that_is_sent_again_waits_neither_for_its_time_nor_for_its_transaction() {
        var saved = new Message("T", "a", "key", new byte[] {1, 2});
        saved.setFlag(3);
        for (var over : new String[] {"DELAY", "TIMER_DELAY_SEC", "TIMER_DELAY_MS", "TIMER_DELIVER_MS", "TRAN_MSG"})
            MessageAccessor.putProperty(saved, over, "1");

        var again = SavedMessages.again(saved);

        assertThat(again.getProperties()).containsOnlyKeys("TAGS", "KEYS", "WAIT");
        assertThat(again.getBody()).containsExactly(1, 2);
        assertThat(again.getFlag()).isEqualTo(3);
    }
}
