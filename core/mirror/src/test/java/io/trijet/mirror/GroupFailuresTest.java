// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static io.trijet.mirror.CatalogSite.A;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.edit.ConfigPatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A mirror copies the pause of two groups while the requests for one of them fail.
final class GroupFailuresTest {
    private static final ConfigPatch PAUSE = ConfigPatch.NONE.with("consumeEnable", false);
    private static final GroupConfig FAILING = PAUSE.applyTo(GroupConfig.named("audit"));
    private static final GroupConfig HEALTHY = PAUSE.applyTo(GroupConfig.named("billing"));
    private static final List<GroupConfig> GROUPS = List.of(FAILING, HEALTHY);

    private final SkippingTimer timer = new SkippingTimer();
    private final CatalogSite source = new CatalogSite();
    private final CatalogSite destination = new CatalogSite();
    private final List<String> notes = new ArrayList<>();
    private final MirrorParts parts = new MirrorParts(
            "mirror", queues(source), queues(destination), timer, new MirrorNotes(notes::add), Tuning.STANDARD);

    private SiteQueues queues(CatalogSite site) {
        return new SiteQueues(site.connect(), "reader", new SharedPages(Tuning.STANDARD), timer, Tuning.STANDARD);
    }

    private static void failAt(CatalogSite site, int code) {
        site.groupCode = group -> group.equals(FAILING.name()) ? code : ResponseCode.SUCCESS;
    }

    @BeforeEach
    void createGroups() {
        source.fixedGroups.addAll(GROUPS);
        destination.fixedGroups.add(FAILING.defaults());
        destination.groups.put(A, HEALTHY.defaults());
    }

    @Test
    void rejected_settings_are_reported_are_not_retried_and_block_no_other_group() {
        failAt(destination, ResponseCode.NO_PERMISSION);
        var copier = new GroupSettingsCopier(parts);

        assertThat(copier.copy(GROUPS)).isCompleted();
        assertThat(destination.groups).containsEntry(A, HEALTHY);
        assertThat(notes).anyMatch(note -> note.contains("rejects the settings of group audit"));

        destination.codes.clear();
        assertThat(copier.copy(GROUPS)).isCompleted();
        assertThat(destination.codes).doesNotContain(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP);
    }

    @Test
    void a_busy_destination_fails_the_round_and_gets_the_settings_in_the_next() {
        failAt(destination, ResponseCode.SYSTEM_BUSY);
        var copier = new GroupSettingsCopier(parts);
        assertThat(copier.copy(GROUPS)).isCompletedExceptionally();
        assertThat(notes).isEmpty();

        destination.groupCode = _ -> ResponseCode.SUCCESS;
        assertThat(copier.copy(GROUPS)).isCompleted();
        assertThat(destination.groups).containsEntry(A, HEALTHY);
    }

    @Test
    void unreadable_offsets_fail_the_round_after_the_settings_of_other_groups_are_copied() {
        for (var site : List.of(source, destination))
            site.progress.put(new MessageQueue("orders", A, 0), new ConsumeStats.Progress(1, 1, 1, 0));
        failAt(source, ResponseCode.SYSTEM_BUSY);
        var topic = new MirroredTopic("orders", new CopyBackRule(parts, "orders", Optional.empty()), Tuning.STANDARD);

        var round = new ProgressCopier(parts, NamePattern.of("*")).copy(List.of(topic), false);

        assertThat(round.exceptionNow())
                .hasMessageStartingWith("cannot copy the offsets of group audit")
                .matches(failure -> failure instanceof SiteException known && known.isTransient());
        assertThat(destination.groups).containsEntry(A, HEALTHY);
    }
}
