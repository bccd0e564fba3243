// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.runtime.FreePort;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/// A node in this process, and connections of gRPC clients to it.
final class GrpcNode implements AutoCloseable {
    private static final Metadata.Key<String> CLIENT_ID =
            Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER);

    private final List<Closeable> open = new ArrayList<>();
    private final Address broker;
    private final Address grpc;

    private GrpcNode(Address broker, Address grpc) {
        this.broker = broker;
        this.grpc = grpc;
    }

    static GrpcNode start(Path directory, Map<String, String> settings) throws Exception {
        var flags = new LinkedHashMap<>(settings);
        flags.put("data", directory.resolve("data").toString());
        flags.put("segment-size", "64MiB");
        for (var key : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen", "grpc-listen"})
            flags.put(key, "127.0.0.1:" + FreePort.next());
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
        var started = new GrpcNode(
                Address.parse(flags.getOrDefault("broker-listen", "")),
                Address.parse(flags.getOrDefault("grpc-listen", "")));
        try {
            started.serve(Configuration.load(null, Map.of(), flags));
        } catch (Exception e) {
            started.close();
            throw e;
        }
        return started;
    }

    private void serve(Configuration values) throws Exception {
        var data = DataDirectoryCheck.of(values);
        open.add(data.disk()::close);
        var node = Node.open(ServerConfig.of(values, data.identity().clusterId()), data.disk(), _ -> {});
        open.add(node::close);
        node.serve();
    }

    void createTopic(String name) throws Exception {
        var topic = Fields.builder()
                .add("topic", name)
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", Permission.READ_WRITE)
                .build();
        try (var client = RemotingClient.connect(broker, Duration.ofSeconds(10), CallerIdentity.ANONYMOUS)) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> client.call(RequestCode.UPDATE_AND_CREATE_TOPIC, topic)
                                    .code()
                            == ResponseCode.SUCCESS);
        }
    }

    Address grpcAddress() {
        return grpc;
    }

    Address brokerAddress() {
        return broker;
    }

    ManagedChannel connect(String clientId) {
        var headers = new Metadata();
        headers.put(CLIENT_ID, clientId);
        var connection = NettyChannelBuilder.forAddress(grpc.host(), grpc.port())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        open.add(connection::shutdownNow);
        return connection;
    }

    @Override
    public void close() throws IOException {
        for (var each : open.reversed()) each.close();
        open.clear();
    }
}
