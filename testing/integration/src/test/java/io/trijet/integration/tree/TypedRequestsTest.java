// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Keeps the remoting protocol out of the HTTP API, the console, login, history and metrics.
final class TypedRequestsTest {
    private static final Pattern REMOTING = Pattern.compile(
            "protocol\\.(Frame\\w*|Fields|Command|Request(Code|Encoder)|Response\\w*|ResultCodec|WireForm)\\b"
                    + "|protocol\\.json\\.Json\\b|\\.(wire|remark)\\(\\)");

    @Test
    void only_the_remoting_listener_uses_frames_fields_and_codes() {
        var handlers = SourceTree.main().stream()
                .filter(source -> source.module().equals("entrance"))
                .filter(source -> !source.path().toString().contains("/remoting/"))
                .toList();

        assertThat(handlers).isNotEmpty();
        assertThat(handlers.stream()
                        .filter(source -> REMOTING.matcher(source.text()).find())
                        .map(SourceTree.Source::path))
                .as("declare an OperatorRequest in core/protocol, and submit it with ClusterQueries")
                .isEmpty();
    }
}
