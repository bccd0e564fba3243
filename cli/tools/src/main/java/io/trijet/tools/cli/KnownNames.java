// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.name.Names;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.ErrorResponse;
import io.trijet.tools.wire.UserAdmin;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks that a name exists, for commands that would otherwise wait forever or show an empty list.
///
/// A name counts as unknown only if the cluster says so. If the cluster does not respond or rejects this user, the
/// command continues.
final class KnownNames {
    private KnownNames() {}

    static boolean lacksTopic(ClusterAdmin cluster, String topic) {
        try {
            var _ = cluster.route(topic);
            return false;
        } catch (Failure e) {
            return isUnknownTopic(e);
        }
    }

    static boolean isUnknownTopic(Failure failure) {
        return failure instanceof ErrorResponse rejection && rejection.responseCode() == ResponseCode.TOPIC_NOT_EXIST;
    }

    static boolean lacksGroup(ClusterAdmin cluster, String group) {
        try {
            return cluster.groups().stream().noneMatch(known -> known.name().equals(group));
        } catch (Failure _) {
            return false;
        }
    }

    /// Returns whether the group has no committed offsets, which can outlive a deleted group. Ignores retry queues
    /// without an offset, because they are always listed.
    static boolean lacksOffsets(ClusterAdmin cluster, String group) {
        try {
            return cluster.consumeStats(group).entrySet().stream()
                    .allMatch(queue -> Names.isRetryTopic(queue.getKey().topic())
                            && queue.getValue().consumerOffset() <= 0);
        } catch (Failure _) {
            return false;
        }
    }

    static boolean lacksUser(UserAdmin users, String user) {
        try {
            return users.users().stream().noneMatch(known -> known.name().equals(user));
        } catch (Failure _) {
            return false;
        }
    }

    /// Returns whether a user or role has no policy for the resource, or no policy at all if `resource` is empty.
    static boolean lacksPolicy(UserAdmin users, String subject, Optional<String> resource) {
        try {
            var wanted = resource.flatMap(ResourcePattern::of);
            return users.acls().stream()
                    .filter(acl -> acl.user().equals(subject))
                    .flatMap(acl -> Stream.concat(acl.custom().stream(), acl.defaults().stream()))
                    .noneMatch(entry -> resource.isEmpty() || wanted.equals(Optional.of(entry.resource())));
        } catch (Failure _) {
            return false;
        }
    }

    /// Prints a note to standard error if the topic does not exist.
    static void explainTopic(CommandContext context, String topic) {
        try {
            if (lacksTopic(context.admin(), topic)) context.output.report("trijet: topic " + topic + " does not exist");
        } catch (Failure _) {
            // No name server was found; skip the optional note.
        }
    }

    /// Prints a note to standard error if the consumer group does not exist.
    static void explainGroup(CommandContext context, String group) {
        try {
            if (lacksGroup(context.admin(), group))
                context.output.report("trijet: consumer group " + group + " does not exist");
        } catch (Failure _) {
            // No name server was found; skip the optional note.
        }
    }
}
