// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.activity.Backlogs;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.GroupActivity;
import io.trijet.protocol.body.GroupAttempts.Counts;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.body.MessageProgress.Stage;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.name.Names;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// What a replica reports about the attempts of a consumer group, and about single messages. `T` has three.
final class AttemptsTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final PoppingClient client = new PoppingClient(world, "g");

    AttemptsTest() {
        world.createTopic("T", 1);
        world.heartbeat(world.leader(), client.line(), "c1", "g", "T", "*");
        for (int i = 0; i < 3; i++) world.send("T", 0, "m" + i);
    }

    private <T> T ask(OperatorCall<T> call) {
        var results = new ArrayList<Result>();
        world.leader()
                .broker()
                .requests()
                .submitTo(world.leader().machine.id(), ConsumerWorld.SHARD, call, results::add);
        world.world.runFor(10 * ConsumerWorld.MILLI);
        return call.outcome(results.getFirst()).value().orElseThrow();
    }

    private Map<String, Counts> attempts(String... groups) {
        return ask(new ConsoleRequest.DescribeAttempts(List.of(groups))).byGroup();
    }

    private MessageProgress progress(String topic, long offset) {
        return ask(new ConsoleRequest.DescribeMessageProgress("g", topic, 0, offset, 0, 0));
    }

    @Test
    void a_pop_group_counts_as_failing_until_it_acknowledges_a_message() {
        client.popBodies("T");
        assertThat(attempts()).isEmpty();
        client.fail();
        var again = client.pop(client.request("T"));
        assertThat(attempts()).containsEntry("g", new Counts(3, 3));

        client.acknowledgeAll(again);
        assertThat(attempts()).isEmpty();
        assertThat(attempts("g", "idle").values().stream().reduce(Counts::plus)).contains(new Counts(6, 3));
    }

    @Test
    void a_pulling_group_counts_as_failing_for_a_minute_after_it_sent_back_all_messages() {
        var pulled =
                world.ask(world.leader(), client.line(), RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "T", 0, 0));
        for (var message : ConsumerWorld.messages(pulled)) {
            assertThat(attempts()).isEmpty();
            client.ask(
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    Fields.builder().add("group", "g").add("delayLevel", 0).add("offset", message.physicalOffset()));
        }
        assertThat(attempts()).containsEntry("g", new Counts(3, 3));

        world.world.runFor(70 * ConsumerWorld.SECOND);
        assertThat(attempts()).isEmpty();
    }

    @Test
    void each_popped_message_has_its_own_stage() {
        assertThat(progress("T", 2)).isEqualTo(new MessageProgress(Stage.UNREAD, 2, 0, 0));
        var popped = client.pop(client.request("T"));
        client.acknowledge(popped, ConsumerWorld.messages(popped).get(1));

        assertThat(progress("T", 1).stage()).isEqualTo(Stage.PASSED);
        assertThat(progress("T", 2)).isEqualTo(new MessageProgress(Stage.IN_FLIGHT, 0, 1, 1));
        client.fail();
        assertThat(progress("T", 2).stage()).isEqualTo(Stage.WAITING);
    }

    @Test
    void a_message_that_waits_for_its_retry_is_not_held() {
        var popped = client.pop(client.request("T"));
        var standing = Map.of("g", Map.of(new QueueKey("T", 0), new Backlogs.Standstill(3, 0, 0, 9_000)));
        world.leader()
                .broker()
                .parts()
                .backlogs()
                .publish(Map.of(ConsumerWorld.SHARD, new Backlogs.Backlog(3, standing, new TreeMap<>())));
        assertThat(isHeld()).isTrue();

        var failure = client.acknowledgement(
                        popped, ConsumerWorld.messages(popped).getFirst())
                .add("invisibleTime", 1_000);
        client.ask(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, failure);
        assertThat(isHeld()).isFalse();
    }

    private boolean isHeld() {
        return ask(new ConsoleRequest.DescribeGroupActivity("g")).queues().stream()
                .anyMatch(GroupActivity.Queue::isHeld);
    }

    @Test
    void a_delayed_message_waits_until_it_is_due() {
        long due = world.leader().machine.clock().wallMillis() + 5_000;
        var sent = world.send("T", 0, "later", "TIMER_DELIVER_MS\u0001" + due + "\u0002");
        long position = MessageId.parse(Objects.requireNonNull(sent.fields().get("msgId")))
                .position();
        var timer = new ConsoleRequest.DescribeMessageProgress("g", Names.TIMER_TOPIC, 0, 0, position, due);
        world.settle();

        assertThat(ask(timer).stage()).isEqualTo(Stage.WAITING);
        world.world.runFor(6 * ConsumerWorld.SECOND);
        assertThat(ask(timer).stage()).isEqualTo(Stage.PASSED);
    }
}
