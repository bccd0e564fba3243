// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.activity.NodeEvents;
import io.trijet.cluster.activity.NodeEvents.Kind;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.request.ArrivedRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Records in the node's events what a client has changed, and which client it was.
///
/// The text omits the broker name, so that the same change on several shards reads as one. It never contains a secret.
/// The node's own requests come from port 0 and are recorded by the code that makes them.
public record ChangeEvents(NodeEvents events) {
    private static final int MAX_NAMES = 5;

    void recordChanges(List<StateChange> changes, ArrivedRequest request) {
        if (request.remote().port() == 0) return;
        var user = request.user();
        var who = (user == null ? "a client" : user) + " at " + request.remote().host();
        for (var change : changes) note(change, who);
    }

    private void note(StateChange change, String who) {
        switch (change) {
            case StateChange.TopicsPut(var topics) ->
                events.add(
                        Kind.TOPIC,
                        "topic " + names(topics.stream().map(TopicConfig::name).toList()) + " created or changed",
                        who);
            case StateChange.TopicsDeleted(var topics) ->
                events.add(Kind.TOPIC, "topic " + names(topics) + " deleted", who);
            case StateChange.GroupsPut(var groups) ->
                events.add(
                        Kind.GROUP,
                        "group " + names(groups.stream().map(GroupConfig::name).toList()) + " created or changed",
                        who);
            case StateChange.GroupDeleted deleted ->
                events.add(Kind.GROUP, "group " + deleted.group() + " deleted", who);
            case StateChange.TopicRemoved(var group, var topic) ->
                events.add(Kind.GROUP, "topic " + topic + " removed from group " + group, who);
            case StateChange.OffsetsReset(var offsets)
            when !offsets.isEmpty() ->
                events.add(
                        Kind.GROUP,
                        "offsets of group " + offsets.getFirst().group() + " in "
                                + offsets.getFirst().queue().topic() + " reset",
                        who);
            case StateChange.SettingsChanged changed ->
                events.add(Kind.SETTING, text(changed.scope(), changed.set(), changed.removed()), who);
            case StateChange.KeyValuePut put ->
                events.add(Kind.SETTING, "key " + put.key() + " of " + put.namespace() + " set", who);
            case StateChange.KeyValueDeleted deleted ->
                events.add(Kind.SETTING, "key " + deleted.key() + " of " + deleted.namespace() + " deleted", who);
            case StateChange.UserPut(var user) ->
                events.add(Kind.ACCESS, "user " + user.name() + " created or changed", who);
            case StateChange.UserDeleted(var name) -> events.add(Kind.ACCESS, "user " + name + " deleted", who);
            case StateChange.AclPut(var acl) -> events.add(Kind.ACCESS, "policies of " + acl.user() + " changed", who);
            case StateChange.RolesGiven(var given) ->
                events.add(Kind.ACCESS, "roles of " + given.user() + " set to " + given.roles(), who);
            case StateChange _ -> {}
        }
    }

    /// Returns the event text for a change of settings.
    public static String text(String scope, Map<String, String> set, List<String> removed) {
        return Stream.concat(
                        set.entrySet().stream().map(each -> each.getKey() + " = " + each.getValue()),
                        removed.stream().map(key -> key + " unset"))
                .collect(Collectors.joining(", ", scope + ": ", ""));
    }

    private static String names(List<String> all) {
        var first = String.join(", ", all.subList(0, Math.min(MAX_NAMES, all.size())));
        return all.size() > MAX_NAMES ? first + " and " + (all.size() - MAX_NAMES) + " more" : first;
    }
}
