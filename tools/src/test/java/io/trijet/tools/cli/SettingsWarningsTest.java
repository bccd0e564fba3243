// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.DeletionPreview;
import io.trijet.api.answer.DeletionPreview.Count;
import io.trijet.api.answer.DeletionPreview.Shortened;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettingsWarningsTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b");

    private static DeletionPreview shorter(Count... counts) {
        return new DeletionPreview(List.of(new Shortened("retention", "30d", "1h")), NAMES, List.of(counts));
    }

    @Test
    void each_broker_name_is_counted_once() {
        var first = shorter(new Count("broker-a", 1000));
        var second = shorter(new Count("broker-a", 1000), new Count("broker-b", 200));

        assertThat(SettingsWarnings.of(List.of(first, second)))
                .containsExactly("retention goes from 30d to 1h: 1,200 messages are deleted now, for good");
    }

    @Test
    void what_no_node_counted_is_unknown_and_not_zero() {
        assertThat(SettingsWarnings.of(List.of(shorter(new Count("broker-a", 5)))))
                .singleElement()
                .asString()
                .endsWith("an unknown number on broker-b");
        assertThat(SettingsWarnings.of(List.of())).singleElement().asString().startsWith("no node could say");
    }

    @Test
    void a_change_that_shortens_nothing_has_no_warning() {
        assertThat(SettingsWarnings.of(List.of(new DeletionPreview(List.of(), NAMES, List.of()))))
                .isEmpty();
    }
}
