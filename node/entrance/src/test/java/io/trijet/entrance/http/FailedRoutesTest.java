// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.broker.BrokerNode;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.entrance.metrics.Meters;
import io.trijet.entrance.metrics.PrometheusText;
import io.trijet.environment.MemoryBudget;
import io.trijet.runtime.BlockedLoopDetector;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.FreePort;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.tls.NodeTls;
import io.trijet.shard.request.RequestGuard;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an exception in an HTTP route ends. It is thrown when the route asks for the node.
final class FailedRoutesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final SystemClock clock = new SystemClock();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final EventLoops loops = new EventLoops(1, clock, 100, fatal::add);
    private final BlockedLoopDetector detector =
            BlockedLoopDetector.start(loops, clock, LONG, LONG, new BlockedLoopDetector.Reaction(() -> {}, () -> {}));
    private final HttpClient client = HttpClient.newHttpClient();
    private volatile Runnable fault = () -> {};
    private NodeTls tls;
    private ControlApi api;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        var flags = Map.of("data", data.toString(), "http-listen", "127.0.0.1:" + FreePort.next());
        var config = ServerConfig.of(Configuration.load(null, Map.of(), flags), "cluster");
        var facts = new ProcessFacts(config, 1, "test", Instant.EPOCH, Map.of());
        var registry = new PrometheusRegistry();
        var meter = new Meters(registry);
        loops.failedRequests().countIn(meter);
        tls = NodeTls.open(config.tls(), meter);
        var queries = new NodeQueries(this::node, Optional::empty, Optional::empty, detector, List::of);
        api = new ControlApi(
                data,
                queries,
                tls,
                () -> facts,
                new PrometheusText(registry, MemoryBudget.standard()),
                meter,
                loops.failedRequests());
    }

    @AfterEach
    void stop() {
        client.close();
        api.close();
        tls.close();
        detector.close();
        loops.close();
    }

    /// Routes run on virtual threads. The recorder of the history asks too, on a thread of its own.
    private Optional<BrokerNode> node() {
        if (Thread.currentThread().isVirtual()) fault.run();
        return Optional.empty();
    }

    private static void bug() {
        throw new IllegalStateException("a bug");
    }

    private HttpResponse<String> get(String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port() + path));
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private void assertFailsAlone() throws Exception {
        var answer = get("/v1/topics");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(500);
        assertThat(answer.body()).contains("Internal error");
        fault = () -> {};
        assertThat(get("/health/live").statusCode()).isEqualTo(200);
        assertThat(get("/metrics").body()).contains("trijet_server_requests_failed_total 1");
        assertThat(fatal).isEmpty();
    }

    @Test
    void an_exception_in_a_route_fails_only_its_request() throws Exception {
        fault = FailedRoutesTest::bug;
        assertFailsAlone();
    }

    @Test
    void an_exception_on_a_lane_fails_only_the_request_that_waits_for_it() throws Exception {
        var lane = loops.lane("shard");
        fault = () -> {
            var query = new PendingQuery<Boolean>();
            var guard = RequestGuard.outsideShards(lane).stepsOf("query", query::failed);
            lane.post(() -> guard.execute(FailedRoutesTest::bug));
            var _ = query.await(LONG);
        };
        assertFailsAlone();
    }
}
