// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.entrance.grpc.GrpcStub;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.Messaging;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.Publishing;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.Subscription;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.UserInfo;
import io.trijet.session.call.Method;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with `authentication = enforcing`. The calls are taken from the service's descriptor, so that a new one is
/// tested without being named here.
final class CallGuardTest {
    /// Of the one topic, and of the one group.
    private static final String NAME = "jobs";

    private static final Resource JOBS = Resource.newBuilder().setName(NAME).build();
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String SECRET = "a-secret-of-every-user";

    @TempDir
    static Path directory;

    private static GrpcNode node;

    @BeforeAll
    static void start() throws Exception {
        var file = Files.createFile(
                directory.resolve("first-user"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, "accessKey: admin\nsecretKey: " + SECRET + "\n");
        node = GrpcNode.start(directory, Map.of("authentication", "enforcing", "first-user-file", file.toString()));
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> administer(RequestCode.AUTH_LIST_USER, Fields.NONE, Response.NO_BODY));
        var topic = Fields.builder()
                .add("topic", NAME)
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", Permission.READ_WRITE);
        assertThat(administer(RequestCode.UPDATE_AND_CREATE_TOPIC, topic.build(), Response.NO_BODY))
                .isTrue();
        createUser("nobody", "Pub", "Topic:other");
        createUser("worker", "Sub", "Topic:jobs", "Group:jobs");
        createUser("sender", "Pub", "Topic:jobs");
        createUser("member", "Sub", "Group:jobs");
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    private static boolean administer(int code, Fields fields, MemorySegment body) throws IOException {
        var admin = new CallerIdentity(Optional.of(new Credentials("admin", SECRET)), Optional.empty(), "");
        try (var client = RemotingClient.connect(node.brokerAddress(), PATIENCE, admin)) {
            return client.call(code, fields, body).code() == ResponseCode.SUCCESS;
        }
    }

    private static void createUser(String name, String action, String... resources) throws IOException {
        var user = new UserInfo(name, Optional.of(SECRET), Optional.empty(), Optional.empty());
        assertThat(administer(RequestCode.AUTH_CREATE_USER, Fields.of("username", name), user.encode()))
                .isTrue();
        var entries = List.of(resources).stream()
                .map(resource -> AclInfo.entry(resource, List.of(action), List.of(), "Allow"))
                .toList();
        var acl = new AclInfo(new Acl(name, entries, List.of()));
        assertThat(administer(RequestCode.AUTH_CREATE_ACL, Fields.of("subject", AclInfo.subjectOf(name)), acl.encode()))
                .isTrue();
    }

    private static Channel as(String user, String clientId) throws GeneralSecurityException {
        return signed(node.connect(clientId), user, SECRET);
    }

    private static Channel signed(Channel connection, String user, String secret) throws GeneralSecurityException {
        var time = "20260101T000000Z";
        var mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA1"));
        var signature = HexFormat.of().withUpperCase().formatHex(mac.doFinal(time.getBytes(UTF_8)));
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-date-time", Metadata.ASCII_STRING_MARSHALLER), time);
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "MQv2-HMAC-SHA1 Credential=" + user + ", Signature=" + signature);
        return ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /// The status in the first response. A telemetry stream stays open. Its rejection counts as `UNAUTHORIZED`.
    private static Code call(Channel channel, Message request) throws Exception {
        try {
            return GrpcStub.code(GrpcStub.first(channel, request).get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        } catch (ExecutionException e) {
            if (Status.fromThrowable(e).getCode() == Status.Code.PERMISSION_DENIED) return Code.UNAUTHORIZED;
            throw e;
        }
    }

    /// A request of this method in which every topic and group is `JOBS`.
    private static Message request(Method method) {
        return method == Method.TELEMETRY
                ? consumerSettings()
                : named(method.request().newBuilderForType());
    }

    private static Message named(Message.Builder builder) {
        for (var field : builder.getDescriptorForType().getFields()) {
            if (field.getType() != FieldDescriptor.Type.MESSAGE) continue;
            if (field.getMessageType().equals(Resource.getDescriptor())) builder.setField(field, JOBS);
            if (field.getMessageType().findFieldByName("topic") == null) continue;
            if (field.isRepeated()) builder.addRepeatedField(field, named(builder.newBuilderForField(field)));
            else builder.setField(field, named(builder.newBuilderForField(field)));
        }
        return builder.build();
    }

    private static TelemetryCommand consumerSettings() {
        return TelemetryCommand.newBuilder()
                .setSettings(Settings.newBuilder()
                        .setClientType(ClientType.PUSH_CONSUMER)
                        .setSubscription(Subscription.newBuilder().setGroup(JOBS)))
                .build();
    }

    /// The names of the methods that are not rejected as unauthorized. A super user calls each just before, so that
    /// whatever the node caches is there.
    private static List<String> admitted(Channel channel) throws Exception {
        var admin = as("admin", "first");
        var admitted = new TreeMap<String, Code>();
        for (var described : Messaging.getDescriptor().getServices().getFirst().getMethods()) {
            var method = Method.at("/" + described.getService().getFullName() + "/" + described.getName())
                    .orElseThrow();
            assertThat(call(admin, request(method))).isNotEqualTo(Code.UNAUTHORIZED);
            var code = call(channel, request(method));
            if (code != Code.UNAUTHORIZED) admitted.put(described.getName(), code);
        }
        return List.copyOf(admitted.keySet());
    }

    private static boolean hasMember(String group) throws IOException {
        return administer(RequestCode.GET_CONSUMER_LIST_BY_GROUP, Fields.of("consumerGroup", group), Response.NO_BODY);
    }

    @Test
    void no_call_is_served_without_a_user() throws Exception {
        assertThat(admitted(node.connect("client"))).isEmpty();
    }

    @Test
    void no_call_is_served_with_a_wrong_secret_or_an_unknown_user() throws Exception {
        assertThat(admitted(signed(node.connect("client"), "admin", "guessed"))).isEmpty();
        assertThat(admitted(as("unknown", "client"))).isEmpty();
    }

    @Test
    void no_call_is_served_for_a_topic_or_group_of_others() throws Exception {
        assertThat(admitted(as("nobody", "client"))).isEmpty();
    }

    @Test
    void each_user_is_served_what_its_policies_allow() throws Exception {
        assertThat(admitted(as("sender", "client")))
                .containsExactly("EndTransaction", "QueryRoute", "RecallMessage", "SendMessage");
        assertThat(admitted(as("member", "client")))
                .containsExactly("Heartbeat", "NotifyClientTermination", "Telemetry");
        assertThat(admitted(as("worker", "client")))
                .containsExactly(
                        "AckMessage",
                        "ChangeInvisibleDuration",
                        "ForwardMessageToDeadLetterQueue",
                        "Heartbeat",
                        "NotifyClientTermination",
                        "QueryAssignment",
                        "QueryRoute",
                        "ReceiveMessage",
                        "Telemetry");
    }

    /// A registered producer is sent the half messages of its topics' transactions.
    @Test
    void only_a_user_who_may_publish_to_a_topic_registers_as_its_producer() throws Exception {
        var settings = TelemetryCommand.newBuilder()
                .setSettings(Settings.newBuilder()
                        .setPublishing(Publishing.newBuilder().addTopics(JOBS)))
                .build();
        assertThat(call(as("worker", "producer"), settings)).isEqualTo(Code.UNAUTHORIZED);
        assertThat(call(as("sender", "producer"), settings)).isEqualTo(Code.OK);
    }

    @Test
    void a_session_is_ended_by_its_own_user_only() throws Exception {
        var settings = consumerSettings().toBuilder();
        settings.getSettingsBuilder().getSubscriptionBuilder().getGroupBuilder().setName("victims");
        var owner = as("admin", "victim");
        assertThat(call(owner, settings.build())).isEqualTo(Code.OK);

        var goodbye = NotifyClientTerminationRequest.getDefaultInstance();
        var unsigned = node.connect("victim");
        for (var other : List.of(unsigned, signed(unsigned, "admin", "guessed"), as("worker", "victim"))) {
            call(other, goodbye);
            call(other, settings.build());
            assertThat(hasMember("victims")).isTrue();
        }
        assertThat(call(owner, goodbye)).isEqualTo(Code.OK);
        Awaitility.await().atMost(PATIENCE).until(() -> !hasMember("victims"));
    }

    @Test
    void a_consumer_without_a_stream_is_registered_by_its_heartbeat_until_its_connection_closes() throws Exception {
        ManagedChannel connection = node.connect("streamless");
        var heartbeat = HeartbeatRequest.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setGroup(Resource.newBuilder().setName("streamless"))
                .build();
        assertThat(call(signed(connection, "admin", SECRET), heartbeat)).isEqualTo(Code.OK);
        assertThat(hasMember("streamless")).isTrue();
        connection.shutdownNow();
        Awaitility.await().atMost(PATIENCE).until(() -> !hasMember("streamless"));
    }
}
