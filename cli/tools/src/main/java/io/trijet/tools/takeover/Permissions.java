// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;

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

    /// Returns the edit that sets the permission on all shards.
    static Edit.PutTopic edit(int permission, TopicConfig topic, Edit.Mode mode) {
        return new Edit.PutTopic(topic, ConfigPatch.NONE.with("perm", permission), mode, BrokerSelection.ALL);
    }
}
