// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.Resource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The permissions that a request requires (RocketMQ: `DefaultAuthorizationContextBuilder`, `RocketMQAction`). Derived
/// from the decoded request, so that what is authorized is exactly what is executed.
@FunctionalInterface
public interface RequestPermissions<R extends Request> {
    List<RequiredAccess> of(R request, Resource cluster);

    /// Requires no permission. Used for the names and statistics that every client and tool requests.
    static <R extends Request> RequestPermissions<R> nothing() {
        return (_, _) -> List.of();
    }

    static <R extends Request> RequestPermissions<R> cluster(Action action) {
        return (_, cluster) -> List.of(RequiredAccess.to(cluster, action));
    }

    static <R extends Request> RequestPermissions<R> topic(Function<R, String> topic, Action first, Action... others) {
        return (request, _) -> List.of(toTopic(topic.apply(request), first, others));
    }

    static <R extends Request> RequestPermissions<R> group(Function<R, String> group, Action first, Action... others) {
        return (request, _) -> List.of(toGroup(group.apply(request), first, others));
    }

    static <R extends Request> RequestPermissions<R> both(
            Function<R, String> group, Function<R, String> topic, Action action) {
        return (request, _) -> toBoth(group.apply(request), topic.apply(request), action);
    }

    static List<RequiredAccess> toBoth(String group, String topic, Action action) {
        return List.of(toTopic(topic, action), toGroup(group, action));
    }

    static RequiredAccess toTopic(String name, Action first, Action... others) {
        return RequiredAccess.to(Resource.ofTopic(name), first, others);
    }

    static RequiredAccess toGroup(String name, Action first, Action... others) {
        return RequiredAccess.to(Resource.ofGroup(name), first, others);
    }

    /// Returns the name unless it is absent or blank; tools send an empty string for an omitted name.
    static Stream<String> named(Optional<String> name) {
        return name.filter(text -> !text.isBlank()).stream();
    }
}
