// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.SettingDeclarations.Declaration;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.protocol.setting.Setting;
import io.trijet.protocol.setting.TopicSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeclarationPageTest {
    @Test
    void the_page_has_every_declared_setting() {
        var page = DeclarationPage.all();

        assertThat(page.topic())
                .map(Declaration::key)
                .isEqualTo(TopicSettings.ALL.all().stream().map(Setting::key).toList());
        assertThat(page.consumer())
                .map(Declaration::key)
                .isEqualTo(GroupSettings.ALL.all().stream().map(Setting::key).toList());
        assertThat(page.topic())
                .contains(new Declaration(
                        "retention-size",
                        "text",
                        "a size with a unit, such as 500MiB or 10GB, or default",
                        List.of("10GiB", "default"),
                        "",
                        TopicSettings.RETENTION_SIZE.text(),
                        "reserve.size",
                        3,
                        false));
    }
}
