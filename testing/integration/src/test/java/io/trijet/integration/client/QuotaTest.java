// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.tools.cli.QuotaCommand;
import io.trijet.tools.exit.ExitCode;
import java.util.Optional;
import java.util.Random;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// `trijet quota`, and what an official client notices of one.
final class QuotaTest {
    private final String topic = Clients.unique("quota");

    /// What the command says, after its exit code.
    private static String quota(String line) {
        return Programs.runHere(new QuotaCommand(), (line + " --namesrv=" + SharedCluster.namesrv()).split(" ", -1));
    }

    /// Takes minutes to pay off at 1 KB/s; clients cannot compress it.
    private static byte[] large() {
        var bytes = new byte[200_000];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    /// Why the next message is refused.
    private Optional<MQBrokerException> rejection(DefaultMQProducer producer, MessageQueue queue) throws Exception {
        try {
            producer.send(new Message(topic, large()), queue);
            return Optional.empty();
        } catch (MQBrokerException e) {
            return Optional.of(e);
        }
    }

    @Test
    void a_producer_far_above_a_quota_is_rejected_until_it_is_removed() throws Exception {
        try (var remoting = new Clients(SharedCluster.namesrv())) {
            var producer = remoting.producer();
            var queue = producer.send(new Message(topic, large())).getMessageQueue();

            assertThat(quota("set --topic " + topic + " --in-bytes 1kb/s"))
                    .isEqualTo(ExitCode.DONE + "\ntopic:" + topic + ": quota-in-bytes = 1KB/s\n");
            assertThat(quota("list").lines()).anyMatch(line -> line.matches("topic:" + topic + " +- +1KB/s.*"));
            // The node that leads the queue may hear of it a moment later.
            var rejection = Awaitility.await()
                    .atMost(TestCluster.PATIENCE)
                    .until(() -> rejection(producer, queue), Optional::isPresent)
                    .orElseThrow();
            assertThat(rejection.getResponseCode()).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(rejection.getErrorMessage())
                    .contains("topic:" + topic + " exceeds quota-in-bytes = 1KB/s", queue.getBrokerName());
            assertThat(quota("remove --topic " + topic)).startsWith(ExitCode.DONE + "\n");
            assertThat(quota("list")).doesNotContain(topic);
            Awaitility.await()
                    .atMost(TestCluster.PATIENCE)
                    .until(() -> rejection(producer, queue).isEmpty());
        }
    }
}
