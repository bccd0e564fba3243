// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.mirror.SiteException;
import io.trijet.protocol.RequestCode;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Where a mirror continues in a queue.
@Tag("long")
final class MirrorResumeTest {
    private final MirrorScene mirror = new MirrorScene(new MirrorScene.Site(), new MirrorScene.Site());

    /// Sends more messages than a mirror searches for its last copy.
    private static void sendLocally(MirrorScene.Site site) {
        for (int batch = 0; batch < 3; batch++) site.send("local" + batch + "-", 700, 20);
    }

    @Test
    void nothing_is_repeated_if_many_local_messages_follow_the_last_copy() {
        var sent = new ArrayList<>(mirror.source.send("m-early", 5, 20));
        mirror.runOnce(Scene.TOPIC);
        sendLocally(mirror.destination);
        sent.addAll(mirror.source.send("m-late", 5, 20));

        mirror.runOnce(Scene.TOPIC);

        assertThat(mirror.destination.ids("m")).isEqualTo(sent);
    }

    @Test
    void nothing_is_skipped_if_the_source_is_rebuilt_between_two_pulls_of_one_batch() {
        mirror.source.send("lost", 40, 20);
        var rebuilt = new MirrorScene.Site();
        rebuilt.pass(2_000);
        var sent = rebuilt.send("m", 40, 20);
        mirror.source.replaceAt(call -> "32".equals(call.fields().get("queueOffset")), rebuilt);

        mirror.runOnce(Scene.TOPIC);

        assertThat(mirror.destination.ids("m")).isEqualTo(sent);
    }

    @Test
    void nothing_is_skipped_if_the_destination_is_rebuilt_between_two_lookups_of_one_batch() {
        var sent = new ArrayList<>(mirror.destination.send("m-early", 5, 20));
        mirror.destination.pass(2_000);
        sent.addAll(mirror.destination.send("m-late", 5, 20));
        new MirrorScene(/* source= */ mirror.destination, /* destination= */ mirror.source).runOnce(Scene.TOPIC);
        var rebuilt = new MirrorScene.Site();
        mirror.destination.replaceAt(call -> "9".equals(call.fields().get("queueOffset")), rebuilt);

        mirror.runOnce(Scene.TOPIC);

        assertThat(rebuilt.ids("m")).isEqualTo(sent);
    }

    @Test
    void nothing_is_skipped_if_the_destination_is_rebuilt_before_its_acknowledgement_arrives() {
        var sent = new ArrayList<String>();
        for (int batch = 0; batch < 2; batch++) sent.addAll(mirror.source.send("m" + batch + "-", 700, 20));
        var rebuilt = new MirrorScene.Site();
        rebuilt.pass(2_000);
        sendLocally(rebuilt);
        mirror.destination.replaceAfter(call -> call.code() == RequestCode.SEND_BATCH_MESSAGE, rebuilt);

        mirror.runOnce(Scene.TOPIC);

        assertThat(rebuilt.ids("m")).hasSameSizeAs(sent).isEqualTo(sent);
    }

    private void fillSourceWithCopies() {
        sendLocally(mirror.destination);
        new MirrorScene(/* source= */ mirror.destination, /* destination= */ mirror.source).runOnce(Scene.TOPIC);
    }

    private void forbidBookmarks() {
        mirror.source.reject(SiteException.Kind.FORBIDDEN, call -> call.code() == RequestCode.PUT_KV_CONFIG);
    }

    @ParameterizedTest(name = "with a stored bookmark: {0}")
    @ValueSource(booleans = {true, false})
    void a_restart_does_not_reread_a_queue_of_copies(boolean isStored) {
        fillSourceWithCopies();
        if (!isStored) forbidBookmarks();
        mirror.runOnce(Scene.TOPIC);
        var sent = mirror.source.send("m", 5, 20);
        var pulled = new ArrayList<String>();
        mirror.source.reject(SiteException.Kind.BUSY, call -> {
            if (call.code() == RequestCode.PULL_MESSAGE)
                pulled.add(String.valueOf(call.fields().get("queueOffset")));
            return false;
        });

        mirror.runOnce(Scene.TOPIC);

        assertThat(pulled).isNotEmpty().allMatch(offset -> Long.parseLong(offset) >= 100);
        assertThat(mirror.notes)
                .filteredOn(note -> note.contains("no recent bookmark"))
                .hasSize(isStored ? 0 : 1);
        assertThat(mirror.destination.ids("m")).isEqualTo(sent);
        assertThat(mirror.destination.ids("local")).hasSize(2_100);
    }

    @Test
    void a_message_between_the_stored_bookmark_and_many_copies_is_not_repeated() {
        var sent = new ArrayList<>(mirror.source.send("m-early", 5, 20));
        mirror.runOnce(Scene.TOPIC);
        forbidBookmarks();
        sent.addAll(mirror.source.send("m-late", 5, 20));
        mirror.runOnce(Scene.TOPIC);
        fillSourceWithCopies();
        mirror.runOnce(Scene.TOPIC);

        mirror.runOnce(Scene.TOPIC);

        assertThat(mirror.notes).noneMatch(note -> note.contains("no recent bookmark"));
        assertThat(mirror.destination.ids("m")).isEqualTo(sent);
    }

    @Test
    void the_offset_that_was_committed_for_another_destination_is_not_trusted() {
        var sent = mirror.source.send("m", 5, 20);
        mirror.runOnce(Scene.TOPIC);
        var second = new MirrorScene(mirror.source, new MirrorScene.Site());
        sendLocally(second.destination);

        second.runOnce(Scene.TOPIC);

        assertThat(second.destination.ids("m")).isEqualTo(sent);
    }

    @Test
    void a_mirror_that_cannot_commit_its_offset_resumes_after_its_last_copy() {
        mirror.source.reject(SiteException.Kind.BUSY, call -> call.code() == RequestCode.UPDATE_CONSUMER_OFFSET);
        var sent = new ArrayList<>(mirror.source.send("m-early", 5, 20));
        mirror.runOnce(Scene.TOPIC);
        sent.addAll(mirror.source.send("m-late", 5, 20));

        mirror.runOnce(Scene.TOPIC);

        assertThat(mirror.destination.ids("m")).isEqualTo(sent);
    }

    @Test
    void a_source_without_room_for_long_polls_does_not_interrupt_the_mirror() {
        mirror.source.reject(
                SiteException.Kind.REFUSED,
                call -> call.code() == RequestCode.PULL_MESSAGE
                        && !"0".equals(call.fields().get("suspendTimeoutMillis")));
        var sent = mirror.source.send("m", 5, 20);

        mirror.runFor(5_000);

        assertThat(mirror.reports)
                .isNotEmpty()
                .allMatch(status -> status.trouble().isEmpty());
        assertThat(mirror.destination.ids("m")).isEqualTo(sent);
    }

    @Test
    void a_backlog_of_several_batches_is_copied_once_and_in_order() {
        var sent = new ArrayList<String>();
        for (int batch = 0; batch < 6; batch++) sent.addAll(mirror.source.send("m" + batch + "-", 5, 100_000));

        mirror.runOnce(Scene.TOPIC);

        assertThat(mirror.destination.ids("m")).isEqualTo(sent);
    }
}
