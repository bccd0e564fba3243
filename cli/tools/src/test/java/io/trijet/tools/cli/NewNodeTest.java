// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.tools.exit.Failure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NewNodeTest {
    @ParameterizedTest
    @CsvSource({
        "mq4@10.0.0.4:7000, mq4@10.0.0.4:7000",
        "mq4@10.0.0.4, mq4@10.0.0.4:10912",
        "mq4@[fd00::4], mq4@[fd00::4]:10912",
        "mq4@[fd00::4]:7000, mq4@[fd00::4]:7000",
    })
    void the_usual_port_need_not_be_named(String text, String address) throws Failure {
        assertThat(NewNode.addresses(List.of(NewNode.parse(text)))).isEqualTo(address);
    }

    @Test
    void a_node_that_is_known_needs_no_address() throws Failure {
        var nodes = List.of(NewNode.parse("mq3"), NewNode.parse("mq4@a"), NewNode.parse("mq5@b:1"));
        assertThat(nodes.getFirst().name()).isEqualTo("mq3");
        assertThat(NewNode.addresses(nodes)).isEqualTo("mq4@a:10912,mq5@b:1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"@10.0.0.4", "mq4@"})
    void an_incomplete_node_specification_is_rejected(String text) {
        assertThatThrownBy(() -> NewNode.parse(text)).hasMessageContaining("is not a valid node");
    }
}
