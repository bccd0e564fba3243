// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.broker.BrokerNode;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import java.util.function.Consumer;

/// The position up to which a shard's log must be copied to include every message acknowledged so far. A replica's own
/// safe end is not enough: the replica may lag or be partitioned.
public sealed interface ConfirmedEnd {
    /// The leader's safe end (high watermark), read after it has confirmed its leadership.
    record At(long position) implements ConfirmedEnd {}

    /// No leader has responded, or the leader does not yet know which records were acknowledged before its term.
    record NoLeader() implements ConfirmedEnd {}

    /// The leader may run a version that does not support the request.
    record Unsupported() implements ConfirmedEnd {}

    /// Requests the high watermark from the shard's leader, through the local node. The callback runs at the latest
    /// when the request times out. Thread-safe.
    static void request(BrokerNode node, String shard, Consumer<ConfirmedEnd> whenKnown) {
        if (node.view().featureLevel() < FeatureLevel.OWNERSHIP) {
            boolean isLed = node.view(shard)
                    .filter(view -> hasLeader(view.replication().leadership()))
                    .isPresent();
            whenKnown.accept(isLed ? new Unsupported() : new NoLeader());
            return;
        }
        node.requests()
                .send(
                        shard,
                        RequestCode.READ_INDEX,
                        Fields.NONE,
                        Response.NO_BODY,
                        node.config().own().broker(),
                        answer -> whenKnown.accept(answer.filter(frame -> frame.code() == ResponseCode.SUCCESS)
                                // The field is missing below feature level 5.
                                .filter(frame -> !"false".equals(frame.fields().get("termSafe")))
                                .map(frame -> frame.fields().get("position"))
                                .<ConfirmedEnd>map(position -> new At(Long.parseLong(position)))
                                .orElseGet(NoLeader::new)));
    }

    private static boolean hasLeader(Leadership leadership) {
        return !(leadership instanceof Leadership.Following following)
                || following.leader().isPresent();
    }
}
