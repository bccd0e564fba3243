// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.name.ClientVersion;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.common.MQVersion;
import org.junit.jupiter.api.Test;

/// Our numbers of versions against those of the official client.
class ClientVersionTest {
    @Test
    void every_release_from_4_on_has_the_number_that_rocketmq_gives_it() {
        var releases = Stream.of(MQVersion.Version.values())
                .filter(version -> version.name().matches("V[45]_\\d_\\d"))
                .toList();

        assertThat(releases).hasSizeGreaterThan(150).allSatisfy(version -> {
            int number = List.of(MQVersion.Version.values()).indexOf(version);
            var release = version.name().substring(1).replace('_', '.');
            assertThat(ClientVersion.release(number)).hasValue(release);
            assertThat(ClientVersion.number(release + "-rc1")).isEqualTo(number);
        });
    }

    @Test
    void an_unrecognized_version_has_no_release() {
        for (var text : List.of("", "1.0.0", "5.1.10", "five"))
            assertThat(ClientVersion.release(ClientVersion.number(text))).isEmpty();
    }
}
