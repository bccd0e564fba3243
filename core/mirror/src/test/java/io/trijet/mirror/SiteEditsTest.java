// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.client.AdminDialect;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Edits for brokers that do not accept edit requests.
final class SiteEditsTest {
    private static final Fields ADVERTISED = Fields.of(AdminDialect.EDITS_FIELD, "true");

    private final CatalogSite site = new CatalogSite();
    private final MirrorNotes notes = new MirrorNotes(_ -> {});

    private CompletableFuture<?> createTopic(SiteCalls calls) {
        var topic = new TopicCopier.Model(TopicConfig.of("orders", 2, Permission.READ_WRITE), false);
        return new TopicCopier(new SiteCatalog(calls), notes).ensure(List.of(topic), _ -> {});
    }

    @Test
    void a_topic_that_is_rejected_during_an_upgrade_does_not_fail_the_round() {
        site.clusterFields = ADVERTISED;
        site.topicWriteCode = _ -> ResponseCode.SYSTEM_ERROR;
        assertThat(createTopic(site.connect())).isCompleted();
        site.editCode = ResponseCode.SYSTEM_ERROR;
        assertThat(createTopic(site.connect())).isCompletedExceptionally();
    }

    @Test
    void foreign_brokers_get_no_edit_requests_although_their_name_server_advertises_them() {
        site.clusterFields = ADVERTISED;
        createTopic(SiteCalls.toAllBut(Set.of(CatalogSite.A), site.asSite())).join();
        assertThat(site.topics).containsOnlyKeys(CatalogSite.B);
        assertThat(site.codes).doesNotContain(RequestCode.APPLY_EDITS, RequestCode.GET_TOPIC_CONFIG);
    }

    @Test
    void a_change_of_many_groups_does_not_list_all_groups_for_each() {
        for (int i = 0; i < 150; i++) site.fixedGroups.add(GroupConfig.named("g" + i));
        var pause = ConfigPatch.NONE.with("consumeEnable", false);
        var timer = new SkippingTimer();
        var queues = new SiteQueues(site.connect(), "reader", new SharedPages(Tuning.STANDARD), timer, Tuning.STANDARD);
        new GroupSettingsCopier(new MirrorParts("mirror", queues, queues, timer, notes, Tuning.STANDARD))
                .copy(site.fixedGroups.stream().map(pause::applyTo).toList())
                .join();
        assertThat(Collections.frequency(site.codes, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP))
                .isEqualTo(300);
        assertThat(Collections.frequency(site.codes, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG))
                .isLessThan(10);
    }
}
