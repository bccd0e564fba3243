// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.Limits;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Assignment.RequestMode;
import io.trijet.protocol.body.RequestModeSetting;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.LevelTooLow;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;

/// Table of the consumer groups that pop a topic's messages instead of pulling them,
/// as set by `mqadmin setConsumeMode` (RocketMQ: `MessageRequestModeManager`).
///
/// Stored in the cluster's key-value table. Owned by the first shard's lane.
public final class RequestModes {
    private static final String NAMESPACE = "trijet.request-mode";

    private final StateMachine machine;
    private final StateProposals changes;
    private final FeatureLevel level;
    private final Limits limits;

    public RequestModes(StateMachine machine, StateProposals changes, FeatureLevel level, Limits limits) {
        this.machine = machine;
        this.changes = changes;
        this.level = level;
        this.limits = limits;
    }

    boolean pops(String group, String topic) {
        var mode = machine.state().keyValues(NAMESPACE).get(key(group, topic));
        return RequestMode.POP.name().equals(mode);
    }

    /// Sets a group's request mode for a topic. Pull mode is accepted even for an invalid name, so that an entry
    /// written by an earlier version can be removed.
    void set(RequestModeSetting setting, Exchange exchange) {
        var key = key(setting.group(), setting.topic());
        var tooEarly = level.rejection(FeatureLevel.POP, "POP consumers").map(LevelTooLow::message);
        var fault = NameRules.validateGroup(setting.group(), limits);
        if (setting.mode() == RequestMode.PULL)
            changes.propose(new StateChange.KeyValueDeleted(NAMESPACE, key), exchange, Response.ok());
        else if (tooEarly.isPresent()) exchange.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, tooEarly.get());
        else if (fault.isPresent()) exchange.answer(Response.invalid(fault.get()));
        else
            changes.propose(
                    new StateChange.KeyValuePut(NAMESPACE, key, setting.mode().name()), exchange, Response.ok());
    }

    /// Returns the table key, which is unambiguous because names never contain a space.
    private static String key(String group, String topic) {
        return group + " " + topic;
    }
}
