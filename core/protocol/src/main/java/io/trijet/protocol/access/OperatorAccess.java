// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The permissions that an HTTP request requires: `onCluster`, or alternatively all of `instead`, if present. An empty
/// list admits every authenticated user.
public record OperatorAccess(Action onCluster, Optional<List<RequiredAccess.ToResource>> instead) {
    public static final OperatorAccess AUTHENTICATED = new OperatorAccess(Action.GET, Optional.of(List.of()));

    public static OperatorAccess toCluster(Action action) {
        return new OperatorAccess(action, Optional.empty());
    }

    /// Returns a requirement that is met by permission for either the given cluster action or one of the given
    /// actions on the consumer group.
    public static OperatorAccess toGroup(Action onCluster, String group, Action... onGroup) {
        var ofGroup = new RequiredAccess.ToResource(
                new Resource(Resource.Type.GROUP, group), EnumSet.copyOf(List.of(onGroup)));
        return new OperatorAccess(onCluster, Optional.of(List.of(ofGroup)));
    }

    /// Returns a copy in which a user without the cluster permission also needs `action` on each of the topics.
    public OperatorAccess andTopics(Collection<String> topics, Action action) {
        var ofTopics = topics.stream()
                .map(topic -> new RequiredAccess.ToResource(Resource.ofTopic(topic), EnumSet.of(action)));
        return new OperatorAccess(
                onCluster,
                Optional.of(
                        Stream.concat(instead.orElseThrow().stream(), ofTopics).toList()));
    }
}
