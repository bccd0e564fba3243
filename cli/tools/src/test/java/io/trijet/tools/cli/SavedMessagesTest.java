// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.ResponseCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SavedMessagesTest {
    @Test
    void a_line_that_is_not_base64_stops_the_resend_there(@TempDir Path directory) throws Exception {
        var file = Files.writeString(directory.resolve("saved"), "{\"stored\":\"?\"}\n");

        assertThat(new SavedMessages(file, 0).sendAll(new DefaultMQProducer()))
                .isEqualTo(new SavedMessages.Resent(0, 0, "line 1: the message is not valid Base64"));
    }

    @Test
    void a_resent_message_drops_its_delay_and_transaction_properties() {
        var saved = new Message("T", "a", "key", new byte[] {1, 2});
        saved.setFlag(3);
        for (var over : new String[] {"DELAY", "TIMER_DELAY_SEC", "TIMER_DELAY_MS", "TIMER_DELIVER_MS", "TRAN_MSG"})
            MessageAccessor.putProperty(saved, over, "1");

        var again = SavedMessages.copyForResend(saved);

        assertThat(again.getProperties()).containsOnlyKeys("TAGS", "KEYS", "WAIT");
        assertThat(again.getBody()).containsExactly(1, 2);
        assertThat(again.getFlag()).isEqualTo(3);
    }

    @Test
    void only_a_missing_topic_has_no_queues() throws Exception {
        assertThat(SavedMessages.queues(failingWith(ResponseCode.TOPIC_NOT_EXIST), "T"))
                .isEmpty();
        assertThatThrownBy(() -> SavedMessages.queues(failingWith(ResponseCode.SYSTEM_BUSY), "T"))
                .isInstanceOf(MQClientException.class);
    }

    /// Returns a producer whose route lookups fail as those of the official client do.
    private static DefaultMQProducer failingWith(int code) {
        return new DefaultMQProducer() {
            @Override
            public List<MessageQueue> fetchPublishMessageQueues(String topic) throws MQClientException {
                throw new MQClientException("no queues", new MQClientException(code, "no route"));
            }
        };
    }
}
