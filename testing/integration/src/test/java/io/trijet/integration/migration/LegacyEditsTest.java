// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.tools.cli.GroupCommand;
import io.trijet.tools.cli.TopicCommand;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The commands' edits against Apache RocketMQ, which knows only requests that overwrite whole configurations.
@Tag("long")
final class LegacyEditsTest {
    @ParameterizedTest
    @EnumSource
    void commands_keep_the_settings_that_they_do_not_name(OldVersion version) throws Exception {
        try (var old = OldCluster.start(new OldCluster.Options(version, 1, Map.of()))) {
            old.admin().createTopic("edited", 4, Permission.READ);
            run(old, new TopicCommand(), "create edited --queues 2");
            run(old, new GroupCommand(), "create edited --max-retries 5");
            run(old, new GroupCommand(), "create edited");

            assertThat(old.admin().topics())
                    .contains(TopicConfig.of("edited", 4, Permission.READ).withWriteQueues(2));
            assertThat(old.admin().groups())
                    .filteredOn(group -> group.name().equals("edited"))
                    .extracting(GroupConfig::maxRetries)
                    .containsExactly(5);
            assertThat(old.admin().members("edited")).isEmpty();

            run(old, new TopicCommand(), "delete edited");
            assertThat(old.admin().topics()).extracting(TopicConfig::name).doesNotContain("edited");
        }
    }

    private static void run(OldCluster old, Object command, String line) {
        assertThat(Programs.runHere(command, (line + " --namesrv " + old.nameServer()).split(" ", -1)))
                .startsWith("0\n");
    }
}
