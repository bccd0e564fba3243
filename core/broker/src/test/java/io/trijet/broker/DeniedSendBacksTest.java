// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A permission is missing while a Go remoting consumer, which takes any response for success, sends a message back.
final class DeniedSendBacksTest {
    private static final Credentials ADMIN = new Credentials("admin", "first-secret");
    private static final Credentials TEAM = new Credentials("team", "secret-of-team");
    private static final int NODE_COUNT = 3;
    private static final int GO_VERSION = 317;

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT,
            NODE_COUNT,
            settings -> settings.with(new AccessSettings(
                    AccessMode.ENFORCING, UserSecrets.sealedWith(new byte[32]), Optional.of(ADMIN), false, 10)));

    enum Denial {
        DISABLED_USER,
        GROUP_POLICY,
        TOPIC_POLICY,
        READ_ONLY_RETRY_TOPIC
    }

    @ParameterizedTest
    @EnumSource
    void a_go_consumer_keeps_its_message_until_the_permission_returns(Denial denial) {
        cluster.start();
        cluster.until(() -> IntStream.range(0, NODE_COUNT)
                .allMatch(node -> client(node, ADMIN).mayListUsers()));
        succeeded(putUser(RequestCode.AUTH_CREATE_USER, true));
        for (var each : Denial.values()) setAllowed(each, true);
        var sent = succeeded(client(0, ADMIN).sendMessage("T", "fails"));
        long offset = MessageId.parse(TestClient.field(sent, "msgId")).physicalOffset();

        setAllowed(denial, false);
        for (int node = 0; node < NODE_COUNT; node++) {
            assertThat(sendBack(node, Language.JAVA, offset)).contains(ResponseCode.NO_PERMISSION);
            assertThat(sendBack(node, Language.GO, offset)).isEmpty();
        }

        setAllowed(denial, true);
        for (int node = 0; node < NODE_COUNT; node++)
            assertThat(sendBack(node, Language.GO, offset)).contains(ResponseCode.SUCCESS);
    }

    private void setAllowed(Denial denial, boolean isAllowed) {
        succeeded(
                switch (denial) {
                    case DISABLED_USER -> putUser(RequestCode.AUTH_UPDATE_USER, isAllowed);
                    case GROUP_POLICY -> putPolicy("Group:g", isAllowed);
                    case TOPIC_POLICY -> putPolicy("Topic:T", isAllowed);
                    case READ_ONLY_RETRY_TOPIC -> putRetryTopic(isAllowed);
                });
        cluster.world.runFor(ConsumerWorld.SECOND);
    }

    private Frame putUser(int code, boolean isEnabled) {
        var info = new UserInfo(TEAM.user(), Optional.of(TEAM.secret()), Optional.of(false), Optional.of(isEnabled));
        return client(0, ADMIN).ask(code, Fields.of("username", TEAM.user()), info.encode());
    }

    private Frame putPolicy(String resource, boolean isAllowed) {
        var entry = AclInfo.entry(resource, List.of("Sub"), List.of(), isAllowed ? "Allow" : "Deny");
        var acl = new AclInfo(new Acl(TEAM.user(), List.of(entry), List.of()));
        return client(0, ADMIN)
                .ask(RequestCode.AUTH_CREATE_ACL, Fields.of("subject", AclInfo.subjectOf(TEAM.user())), acl.encode());
    }

    private Frame putRetryTopic(boolean isWritable) {
        var fields = Fields.builder()
                .add("topic", "%RETRY%g")
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", isWritable ? 6 : 4)
                .add("topicFilterType", "SINGLE_TAG");
        return client(0, ADMIN).ask(RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build());
    }

    /// Returns the response's code, or empty if there is none before the client's timeout.
    private Optional<Integer> sendBack(int node, Language language, long offset) {
        var client = client(node, TEAM);
        client.language = language;
        client.version = GO_VERSION;
        var fields = Fields.builder()
                .add("offset", offset)
                .add("group", "g")
                .add("delayLevel", 0)
                .add("originTopic", "T")
                .build();
        int request = client.send(RequestCode.CONSUMER_SEND_MSG_BACK, fields);
        return cluster.world.runUntil(() -> client.isAnswered(request), 3 * ConsumerWorld.SECOND)
                ? Optional.of(client.answer(request).code())
                : Optional.empty();
    }

    private TestClient client(int node, Credentials user) {
        var client = new TestClient(cluster, cluster.node(node));
        client.user = user;
        return client;
    }

    private static Frame succeeded(Frame response) {
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }
}
