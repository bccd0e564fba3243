// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Which cluster the options and the environment select, on a machine that has a node of `production`.
final class ConnectionsTest {
    private final StubNode production;
    private final StubNode staging;

    @TempDir
    private Path directory;

    ConnectionsTest() throws IOException {
        production = new StubNode("production");
        staging = new StubNode("staging");
    }

    /// Answers the two questions by which a node is identified.
    private static final class StubNode implements AutoCloseable {
        private final ServerSocket remoting;
        private final HttpServer http;
        private final String clusterId;
        private volatile String advertisedUrl;
        private volatile String listedNameServer;
        private volatile boolean wantsUser;

        StubNode(String clusterId) throws IOException {
            this.clusterId = clusterId;
            remoting = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            advertisedUrl = url();
            listedNameServer = nameServer();
            http.createContext("/v1/node", exchange -> {
                var body = ("{'node':'n0','clusterId':'" + clusterId + "','addresses':{'namesrv':'" + listedNameServer
                                + "'}}")
                        .replace('\'', '"')
                        .getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                exchange.close();
            });
            http.start();
            Thread.ofVirtual().start(() -> {
                while (!remoting.isClosed()) answerOne();
            });
        }

        private void answerOne() {
            try (var connection = remoting.accept()) {
                var in = new DataInputStream(connection.getInputStream());
                int length = in.readInt();
                var bytes = ByteBuffer.allocate(4 + length).putInt(length).put(in.readNBytes(length));
                var request = FrameCodec.decode(MemorySegment.ofArray(bytes.array()), Limits.DEFAULT);
                var answer = FrameCodec.encodeResponse(request, response(request));
                connection.getOutputStream().write(answer.toArray(ValueLayout.JAVA_BYTE));
            } catch (IOException | MalformedFrameException _) {
                // The test is over.
            }
        }

        private Response response(Frame request) {
            if (wantsUser || request.code() != RequestCode.GET_BROKER_CONFIG)
                return Response.reject(ResponseCode.NO_PERMISSION, "denied");
            var text = "clusterId=" + clusterId + "\nhttpUrl=" + advertisedUrl + "\n";
            var body = MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
            return new Response(ResponseCode.SUCCESS, null, Fields.NONE, body);
        }

        String nameServer() {
            return "127.0.0.1:" + remoting.getLocalPort();
        }

        String url() {
            return "http://127.0.0.1:" + http.getAddress().getPort();
        }

        @Override
        public void close() throws IOException {
            remoting.close();
            http.stop(0);
        }
    }

    @AfterEach
    void close() throws IOException {
        production.close();
        staging.close();
    }

    private Connections connections(Map<String, String> environment, String... options) throws IOException {
        var file = Files.writeString(
                directory.resolve("trijet.conf"),
                "namesrv-listen = " + production.nameServer() + "\nhttp-listen = "
                        + production.url().substring("http://".length()));
        return CommandLine.populateCommand(new Connections(environment, file), options);
    }

    private void assertSelects(Connections connections, StubNode node) throws Exception {
        assertThat(connections.nodes().getFirst()).containsExactly(node.url());
        assertThat(connections.nameServers()).isEqualTo(node.nameServer());
    }

    @Test
    void either_kind_of_address_selects_the_cluster_for_both() throws Exception {
        assertSelects(connections(Map.of()), production);
        assertSelects(connections(Map.of(), "--namesrv", staging.nameServer()), staging);
        assertSelects(connections(Map.of(), "--url", staging.url()), staging);
        assertSelects(connections(Map.of(), "--node-urls", staging.url()), staging);
        assertSelects(connections(Map.of(), "--url", staging.url(), "--namesrv", staging.nameServer()), staging);
        assertSelects(connections(Map.of("TRIJET_URL", staging.url())), staging);
    }

    @Test
    void one_option_takes_a_url_name_servers_or_a_file() throws Exception {
        var file = Files.writeString(
                directory.resolve("staging.conf"),
                "namesrv-listen = " + staging.nameServer() + "\nhttp-listen = "
                        + staging.url().substring("http://".length()));
        var other = Map.of("TRIJET_URL", production.url());
        for (var address : List.of(staging.url(), staging.nameServer(), file.toString()))
            assertSelects(connections(other, "--cluster", address), staging);
        assertThat(connections(other, "--cluster", staging.url() + "," + production.url())
                        .nodes())
                .containsExactly(List.of(staging.url(), production.url()));
        assertThat(connections(other, "--cluster", "mq1:9876, mq2:9876;9877").nameServers())
                .isEqualTo("mq1:9876;mq2:9876;9877");
    }

    @Test
    void a_cluster_that_is_named_twice_or_by_a_word_is_rejected() throws Exception {
        for (var twice : List.of(
                connections(Map.of(), "--cluster", staging.url(), "--url", production.url()),
                connections(Map.of(), "--cluster", staging.url(), "--node-urls", production.url()),
                connections(Map.of(), "--cluster", staging.nameServer(), "--namesrv", production.nameServer())))
            assertThatThrownBy(twice::nameServers).hasMessageStartingWith("both --cluster and");
        assertThatThrownBy(() -> connections(Map.of(), "--cluster", "staging")).hasMessageContaining("expected a URL");
    }

    @Test
    void an_option_overrides_the_environment() throws Exception {
        assertSelects(connections(Map.of("TRIJET_URL", production.url()), "--namesrv", staging.nameServer()), staging);
        assertSelects(connections(Map.of("NAMESRV_ADDR", production.nameServer()), "--url", staging.url()), staging);
    }

    @Test
    void without_a_file_the_variable_of_rocketmq_selects_the_nodes() throws Exception {
        var connections = new Connections(Map.of("NAMESRV_ADDR", staging.nameServer()), directory.resolve("none"));
        assertSelects(connections, staging);
    }

    @Test
    void addresses_of_two_clusters_are_rejected() throws Exception {
        for (var both : List.of(
                connections(Map.of(), "--url", production.url(), "--namesrv", staging.nameServer()),
                connections(Map.of("NAMESRV_ADDR", staging.nameServer()))))
            assertThatThrownBy(both::nodes).hasMessageContaining("belong to different clusters");
    }

    @Test
    void an_advertised_address_that_leads_to_another_cluster_is_not_used() throws Exception {
        staging.advertisedUrl = production.url();
        staging.listedNameServer = production.nameServer();

        assertThatThrownBy(connections(Map.of(), "--namesrv", staging.nameServer())::nodes)
                .hasMessageContaining("none was found");
        assertThatThrownBy(connections(Map.of(), "--url", staging.url())::nameServers)
                .hasMessageContaining("none was found");
    }

    @Test
    void a_name_server_that_denies_this_user_selects_only_the_node_that_listens_there() throws Exception {
        production.wantsUser = true;
        staging.wantsUser = true;

        assertSelects(connections(Map.of(), "--namesrv", production.nameServer()), production);
        assertThatThrownBy(connections(Map.of(), "--namesrv", staging.nameServer())::nodes)
                .hasMessageContaining("none was found");
    }

    @Test
    void the_own_data_directory_is_not_used_for_another_cluster() throws Exception {
        assertThat(connections(Map.of(), "--namesrv", production.nameServer()).ownFile())
                .isPresent();
        assertThatThrownBy(connections(Map.of(), "--namesrv", staging.nameServer())::ownFile)
                .hasMessageContaining("another address was specified");
    }
}
