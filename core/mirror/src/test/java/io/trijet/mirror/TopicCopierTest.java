// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.setting.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class TopicCopierTest {
    @Test
    void every_declared_attribute_is_copied_and_compared() {
        for (var setting : TopicSettings.ALL.attributes()) {
            var destination = new OneQueueSite("orders");
            destination.hasTopic = false;
            var notes = new ArrayList<String>();
            var copier =
                    new TopicCopier(new SiteCatalog(new SiteCalls(destination.connect())), new MirrorNotes(notes::add));
            var config = setting.patch(
                            ConfigPatch.NONE, setting.type().input().examples().getFirst())
                    .applyTo(TopicConfig.of("orders", 1, Permission.READ_WRITE));
            var topics = List.of(new TopicCopier.Model(config, false));
            var attribute = setting.storedName() + "=" + config.attributes().get(setting.storedName());

            copier.ensure(topics, _ -> {}).join();
            assertThat(destination.topicAttributes).isEqualTo("+" + attribute);

            destination.hasTopic = true;
            copier.ensure(topics, _ -> {}).join();
            assertThat(notes).anyMatch(note -> note.contains("has " + attribute + " at the source"));
        }
    }

    @Test
    void a_deleted_topic_is_forgotten() {
        var destination = new OneQueueSite("orders");
        var copier = new TopicCopier(new SiteCatalog(new SiteCalls(destination.connect())), new MirrorNotes(_ -> {}));
        var attributes = new TreeMap<>(Map.of(TopicConfig.MESSAGE_TYPE, "FIFO"));
        var config = new TopicConfig("orders", 1, 1, Permission.READ_WRITE, 0, false, attributes);
        var topics = List.of(new TopicCopier.Model(config, false));
        for (int i = 0; i < 2; i++) copier.ensure(topics, _ -> {}).join();
        assertThat(destination.topicUpdateCount).isOne();

        destination.hasTopic = false;
        copier.ensure(List.of(), _ -> {}).join();
        destination.hasTopic = true;
        copier.ensure(topics, _ -> {}).join();

        assertThat(destination.topicUpdateCount).isEqualTo(2);
    }
}
