// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ConsolePages.ClientSubscription;
import io.trijet.api.answer.ConsolePages.ConnectedClient;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupMembers;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.name.Language;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GroupClientsTest {
    private static GroupMembers.Member connection(String address, Subscription... subscriptions) {
        return new GroupMembers.Member(
                new ClientConnection("c1", address, Language.JAVA, 0),
                new ConsumerRegistration(
                        "g",
                        ConsumeType.CONSUME_PASSIVELY,
                        MessageModel.CLUSTERING,
                        ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                        List.of(subscriptions)),
                false);
    }

    @Test
    void a_client_is_listed_once_with_its_newest_subscriptions_and_sorted_tags() {
        var old = connection("10.0.0.1:1", Subscription.ofTags("T", "old", 1));
        var newest = connection(
                "10.0.0.1:2",
                Subscription.ofTags("U", "", 2),
                Subscription.ofTags("T", "b||a", 2),
                Subscription.ofTags("%RETRY%g", "*", 2));

        var clients = new GroupClients(new GroupMembers(List.of(old, newest, old))).connected();

        assertThat(clients).hasSize(1);
        assertThat(clients.getFirst().subscriptions())
                .containsExactly(new ClientSubscription("T", "a || b"), new ClientSubscription("U", "*"));
    }

    @Test
    void each_process_that_shares_a_client_id_is_listed() {
        var members = Stream.of("10.0.0.1:1", "10.0.0.1:2", "10.0.0.2:1", "10.0.0.2:2")
                .map(address -> connection(address))
                .map(each -> new GroupMembers.Member(
                        each.connection(),
                        each.registration(),
                        each.connection().address().endsWith(":2")))
                .toList();

        assertThat(new GroupClients(new GroupMembers(members)).connected())
                .extracting(ConnectedClient::address)
                .containsExactly("10.0.0.1:2", "10.0.0.2:2");
    }
}
