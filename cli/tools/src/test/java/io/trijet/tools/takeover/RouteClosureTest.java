// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A rollback while Trijet registers again with one of two name servers, which reopens its queues there.
final class RouteClosureTest {
    private static final Duration ROUTE_TTL = Duration.ofSeconds(35);

    private final ElectingCluster old;
    private final ElectingCluster.Registry reopening;
    private final List<String> progress = new ArrayList<>();
    private long nanos;

    RouteClosureTest() throws IOException {
        old = new ElectingCluster();
        old.trijet.permission = Permission.READ_WRITE;
        reopening = old.nameServers.getLast();
    }

    @AfterEach
    void stop() throws IOException {
        old.close();
    }

    private RouteClosure close() throws Failure {
        return close(List.of("T"));
    }

    private RouteClosure close(List<String> names) throws Failure {
        var topics = names.stream()
                .map(name -> TopicConfig.of(name, 4, Permission.READ_WRITE))
                .toList();
        var routes = new RouteClosure(old.reader(), old.own(), topics, ROUTE_TTL, () -> nanos, progress::add);
        assertThat(routes.close()).isTrue();
        return routes;
    }

    private boolean isOverAfter(int seconds, RouteClosure routes) throws Failure {
        nanos += Duration.ofSeconds(seconds).toNanos();
        return routes.poll();
    }

    @Test
    void the_wait_for_producers_starts_again_when_a_route_reopens() throws Exception {
        var routes = close();
        assertThat(isOverAfter(34, routes)).isFalse();

        reopening.isOwnClosed = false;

        assertThat(isOverAfter(1, routes)).isFalse();
        assertThat(reopening.isOwnClosed).isTrue();
        assertThat(isOverAfter(34, routes)).isFalse();
        assertThat(isOverAfter(1, routes)).isTrue();
        assertThat(progress).singleElement().asString().contains("have reopened on", "waiting longer");
    }

    @Test
    void a_closure_that_fails_after_the_sampled_topics_is_completed_and_waited_for() throws Exception {
        var names = IntStream.range(0, 12).mapToObj(i -> "T" + i).toList();
        var routes = close(names);

        reopening.isOwnClosed = false;
        reopening.closedTopics.clear();
        reopening.failingTopics = Set.of("T11");
        assertThat(isOverAfter(35, routes)).isFalse();
        assertThat(reopening.isOwnClosed).isTrue();

        reopening.failingTopics = Set.of();
        assertThat(isOverAfter(1, routes)).isFalse();
        assertThat(reopening.closedTopics).containsExactlyInAnyOrderElementsOf(names);
        assertThat(isOverAfter(34, routes)).isFalse();
        assertThat(isOverAfter(1, routes)).isTrue();
    }

    @Test
    void an_outage_of_a_name_server_is_reported_once() throws Exception {
        var routes = close();

        reopening.kill();
        assertThat(isOverAfter(1, routes)).isFalse();
        assertThat(isOverAfter(34, routes)).isTrue();

        assertThat(progress).singleElement().asString().startsWith("warning: cannot keep the routes closed on");
    }

    @Test
    void the_wait_ends_although_a_route_always_reopens() throws Exception {
        reopening.undoneClosures.set(Integer.MAX_VALUE);
        var routes = close();

        assertThat(isOverAfter(104, routes)).isFalse();
        assertThat(isOverAfter(1, routes)).isTrue();
        assertThat(progress).last().asString().contains("did not stay closed within 105 s", "sends may fail");
    }

    @Test
    void a_name_server_that_dies_neither_aborts_the_wait_nor_hides_a_reopened_route() throws Exception {
        var routes = close();

        old.nameServers.getFirst().kill();
        reopening.isOwnClosed = false;
        assertThat(isOverAfter(1, routes)).isFalse();
        assertThat(reopening.isOwnClosed).isTrue();

        reopening.kill();
        assertThat(isOverAfter(35, routes)).isTrue();
    }

    @Test
    void a_route_stays_open_until_it_has_a_writable_old_broker() throws Exception {
        var routes = close();

        reopening.isOwnClosed = false;
        reopening.permission = 0;
        assertThat(isOverAfter(35, routes)).isFalse();
        assertThat(reopening.isOwnClosed).isFalse();

        reopening.permission = Permission.READ_WRITE;
        assertThat(isOverAfter(1, routes)).isFalse();
        assertThat(reopening.isOwnClosed).isTrue();
    }

    @Test
    void a_name_server_of_trijet_does_not_prolong_the_wait() throws Exception {
        reopening.isTrijet = true;
        reopening.undoneClosures.set(Integer.MAX_VALUE);
        var routes = close();

        assertThat(isOverAfter(34, routes)).isFalse();
        assertThat(isOverAfter(1, routes)).isTrue();
    }

    @Test
    void a_rollback_closes_the_routes_again_before_it_closes_the_topic() throws Exception {
        reopening.undoneClosures.set(1);

        assertThat(new TakeoverRollback(old.reader(), old.own(), Duration.ZERO).begin(progress::add))
                .containsExactly("T");

        assertThat(old.nameServers).allMatch(one -> one.isOwnClosed);
    }
}
