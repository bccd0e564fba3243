// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static io.trijet.simulation.MirroredSites.GROUP;
import static io.trijet.simulation.MirroredSites.QUEUE;
import static io.trijet.simulation.MirroredSites.call;
import static io.trijet.simulation.MirroredSites.commit;
import static io.trijet.simulation.MirroredSites.once;
import static io.trijet.simulation.MirroredSites.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What a mirror does about everything but the messages in the queues. The second site has two broker names.
final class MirrorFailoverTest {
    private final MirroredSites sites = new MirroredSites();
    private final MirroredSite first = sites.site('a', 1);
    private final MirroredSite second = sites.site('b', 2);
    private final SimulatedMirror there = sites.mirror(first, second);

    MirrorFailoverTest() throws IOException {
        first.create(1, Stream.of(GroupConfig.named(GROUP)));
        send(first, "abc");
        commit(first, 3);
    }

    private static GroupConfig settings(MirroredSite site) {
        var answer = call(
                site, RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, Fields.builder().add("group", GROUP));
        return GroupConfig.fromJson(Json.read(answer.body()));
    }

    private static void change(MirroredSite site, JsonObject.Builder changes) {
        site.create(1, Stream.of(settings(site).with(changes.build())));
    }

    private static void pause(MirroredSite site, boolean isPaused) {
        change(site, JsonObject.builder().put("consumeEnable", !isPaused));
    }

    @Test
    void a_group_that_was_paused_when_it_was_first_copied_resumes_with_the_source() {
        pause(first, true);
        once(there);
        assertThat(settings(second).consumeEnabled()).isFalse();
        pause(first, false);
        assertThat(once(there)).isEmpty();
        assertThat(settings(second).consumeEnabled()).isTrue();
    }

    @Test
    void a_setting_that_was_changed_at_the_destination_is_kept_and_the_others_follow() {
        once(there);
        change(second, JsonObject.builder().put("retryMaxTimes", 3));
        change(first, JsonObject.builder().put("retryMaxTimes", 5).put("attributes", Map.of("priority.factor", "50")));
        assertThat(once(there)).contains("keeps {\"retryMaxTimes\":3}");
        assertThat(settings(second).maxRetries()).isEqualTo(3);
        assertThat(settings(second).attributes()).containsEntry("priority.factor", "50");
    }

    @Test
    void mirrors_in_both_directions_undo_no_change() {
        there.run();
        sites.mirror(second, first).run();
        sites.pass(15);
        boolean isPaused = false;
        for (var site : List.of(first, first, second, first)) {
            isPaused = !isPaused;
            pause(site, isPaused);
            sites.pass(15);
            assertThat(List.of(
                            settings(first).consumeEnabled(), settings(second).consumeEnabled()))
                    .containsOnly(!isPaused);
        }
    }

    @Test
    void a_group_with_consumers_at_the_destination_is_not_paused() {
        once(there);
        var heartbeat = Json.read("""
                {"clientID": "app", "consumerDataSet": [{"groupName": "billing", "consumeType": "CONSUME_PASSIVELY",
                 "messageModel": "CLUSTERING", "subscriptionDataSet": []}]}""");
        call(
                second,
                QUEUE.broker(),
                new SimulatedClient.RequestSpec(
                        RequestCode.HEART_BEAT, Fields.NONE, Json.writeBytes(heartbeat), MirroredSite.TIMEOUT_NANOS));
        pause(first, true);
        assertThat(once(there)).contains("keeps {\"consumeEnable\":true}");
        assertThat(settings(second).consumeEnabled()).isTrue();
    }

    @Test
    void a_strict_priority_topic_is_created_on_one_broker_name() {
        var setup = new TopicSetup(
                new SimulatedClient(first.cluster(), new NodeId("operator")),
                List.of(QUEUE.topic()),
                "+message.type=PRIORITY",
                3,
                Stream.empty());
        setup.start();
        first.await("the topic has priorities", setup::isDone);
        assertThat(once(there)).isEmpty();
        sites.pass(2);
        assertThat(second.queues()).hasSize(3).allMatch(queue -> queue.broker().equals(QUEUE.broker()));
    }

    @Test
    void a_group_that_has_offsets_but_was_never_created_is_reported() {
        call(
                first,
                RequestCode.UPDATE_CONSUMER_OFFSET,
                SimulatedConsumer.queueFields("job", QUEUE).add("commitOffset", 1));

        there.run();
        sites.pass(10);

        assertThat(there.notes()).singleElement().asString().contains("offsets of group job are not copied");
        assertThat(once(there)).contains("offsets of group job are not copied");
    }

    @Test
    void a_last_run_warns_of_all_that_stays_behind() {
        var failed = first.read(QUEUE).iterator();
        // One retry is due after a second, one waits, and one message is dead-lettered.
        for (int level : List.of(1, 18, -1))
            call(
                    first,
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    Fields.builder()
                            .add("group", GROUP)
                            .add("offset", failed.next().physicalOffset())
                            .add("delayLevel", level));
        send(first, MessageProperties.NONE.with(PropertyNames.DELAY_LEVEL, "18"), 0);
        send(
                first,
                MessageProperties.NONE
                        .with(PropertyNames.TRANSACTION_PREPARED, "true")
                        .with(PropertyNames.PRODUCER_GROUP, "producers"),
                MessageSysFlag.TRANSACTION_PREPARED);
        sites.pass(2);
        assertThat(once(there))
                .contains(
                        " 2 retry messages of group billing",
                        " 1 dead letters",
                        " 1 delayed messages",
                        " 1 transactions");
    }
}
