// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.cluster.config.LiveSettings.Changes;
import io.trijet.config.HeapEstimate;
import io.trijet.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies changes of the cluster's settings to the process. The broker applies its own part separately.
final class ChangedSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ChangedSettings.class);

    private ChangedSettings() {}

    /// Subscribes to changes of the settings. Must be called before the broker starts.
    static void follow(ServerConfig config) {
        config.node().live().listen(changes -> changed(config, changes));
    }

    private static void changed(ServerConfig config, Changes changes) {
        LogLevel.use(config.configuration().with(changes));
        HeapEstimate.shortage(
                        config.node().withAddedShards(), Runtime.getRuntime().maxMemory())
                .ifPresent(why -> LOG.warn("{}", why));
    }
}
