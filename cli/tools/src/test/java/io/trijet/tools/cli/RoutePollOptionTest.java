// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class RoutePollOptionTest {
    @Test
    void the_default_wait_covers_an_official_clients_route_refresh_and_its_last_sends() throws Exception {
        var option = CommandLine.populateCommand(new RoutePollOption());

        assertThat(option.routeTtl()).hasSeconds(35);
    }
}
