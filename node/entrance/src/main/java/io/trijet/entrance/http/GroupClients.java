// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ConsolePages.ClientSubscription;
import io.trijet.api.answer.ConsolePages.ConnectedClient;
import io.trijet.protocol.body.GroupMembers;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Names;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The clients of one consumer group, each of which may have several connections. Pure.
record GroupClients(GroupMembers all) {
    static final GroupClients NONE = new GroupClients(new GroupMembers(List.of()));

    boolean broadcasts() {
        return all.members().stream().anyMatch(member -> member.registration().model() == MessageModel.BROADCASTING);
    }

    /// Returns the client ids, keyed by connection address.
    Map<String, String> idsByAddress() {
        var ids = new HashMap<String, String>();
        for (var member : all.members())
            ids.put(member.connection().address(), member.connection().clientId());
        return ids;
    }

    /// Returns one entry per process, sorted by client id, with its newest subscriptions.
    List<ConnectedClient> connected() {
        var byId = all.members().stream()
                .collect(Collectors.groupingBy(
                        member -> member.connection().clientId(), TreeMap::new, Collectors.toList()));
        return byId.values().stream()
                .flatMap(connections -> processes(connections).stream())
                .map(GroupClients::client)
                .toList();
    }

    /// Selects one connection of each process from those with one client id.
    private static List<GroupMembers.Member> processes(List<GroupMembers.Member> connections) {
        var sharing = connections.stream().filter(GroupMembers.Member::sharesId).toList();
        return sharing.isEmpty()
                ? List.of(Collections.max(connections, Comparator.comparingLong(GroupClients::version)))
                : sharing;
    }

    private static long version(GroupMembers.Member member) {
        return member.registration().subscriptions().stream()
                .mapToLong(Subscription::version)
                .max()
                .orElse(0);
    }

    private static ConnectedClient client(GroupMembers.Member member) {
        var connection = member.connection();
        var subscriptions = member.registration().subscriptions().stream()
                .filter(subscription -> !Names.isRetryTopic(subscription.topic()))
                .map(subscription -> new ClientSubscription(subscription.topic(), expression(subscription)))
                .sorted(Comparator.comparing(ClientSubscription::topic))
                .toList();
        return new ConnectedClient(
                connection.clientId(),
                connection.address(),
                connection.language().name(),
                connection.version(),
                ClientVersion.release(connection.version()),
                subscriptions);
    }

    /// Returns the filter expression with its tags sorted, so that equal sets of tags compare equal.
    private static String expression(Subscription subscription) {
        if (!subscription.isTagExpression()) return subscription.expression();
        var tags = Subscription.ofTags(subscription.topic(), subscription.expression(), 0)
                .tags();
        return tags.isEmpty() ? Subscription.ALL : String.join(" || ", new TreeSet<>(tags));
    }
}
