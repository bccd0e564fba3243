// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.body.TopicConfig;

/// Changes a topic's permission and none of its other settings. Pure.
final class Permissions {
    private Permissions() {}

    static TopicConfig with(int permission, TopicConfig topic) {
        return new TopicConfig(
                topic.name(),
                topic.readQueues(),
                topic.writeQueues(),
                permission,
                topic.sysFlag(),
                topic.ordered(),
                topic.attributes());
    }
}
