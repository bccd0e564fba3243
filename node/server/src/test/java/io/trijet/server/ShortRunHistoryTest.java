// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.runtime.FreePort;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShortRunHistoryTest {
    @Test
    void a_node_that_is_stopped_right_after_its_start_keeps_its_events(@TempDir Path directory) throws Exception {
        var data = directory.resolve("data");
        var flags = new HashMap<>(Map.of("data", data.toString(), "segment-size", "64MiB"));
        for (var key : List.of("broker-listen", "member-listen", "namesrv-listen", "http-listen"))
            flags.put(key, "127.0.0.1:" + FreePort.next());
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
        var values = Configuration.load(null, Map.of(), flags);
        var checked = DataDirectoryCheck.of(values);

        try (var disk = checked.disk();
                var node = Node.open(ServerConfig.of(values, checked.identity().clusterId()), disk, _ -> {})) {
            node.serve();
        }

        assertThat(data.resolve("history-events.jsonl")).content().contains("n0 has started");
    }
}
