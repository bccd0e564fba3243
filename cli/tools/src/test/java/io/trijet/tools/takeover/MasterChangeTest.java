// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static io.trijet.tools.takeover.ElectingCluster.OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.Permission;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each step of a takeover while an old broker name loses its master and gets another, in virtual time.
final class MasterChangeTest {
    private static final Duration ROUTE_TTL = Duration.ofSeconds(35);

    private final ElectingCluster old;
    private final List<String> said = new ArrayList<>();
    private long nanos;

    enum Outage {
        DEAD_BUT_REGISTERED,
        ONLY_SLAVES,
        UNREGISTERED,
        TWO_MASTERS
    }

    MasterChangeTest() throws IOException {
        old = new ElectingCluster();
    }

    @AfterEach
    void stop() throws IOException {
        old.close();
    }

    private void begin(Outage outage) throws IOException {
        switch (outage) {
            case DEAD_BUT_REGISTERED -> old.first.kill();
            case ONLY_SLAVES -> old.register(Map.of(-1L, old.first, 2L, old.second));
            case UNREGISTERED -> old.register(Map.of());
            case TWO_MASTERS -> old.nameServers.getLast().replicas = Map.of(0L, old.second);
        }
    }

    private BrokerWatch watch(String broker) throws Failure {
        return BrokerWatch.of(old.reader(), old.own(), broker, Set.of(), ROUTE_TTL);
    }

    private DrainCheck closeAndWatch() throws Failure {
        var watch = watch(OLD);
        watch.gate().wipe();
        return new DrainCheck(watch, true, () -> nanos);
    }

    private boolean isDrainedAfter(int seconds, DrainCheck check) throws Failure {
        nanos += Duration.ofSeconds(seconds).toNanos();
        return check.poll(_ -> {}, failure -> said.add(failure.toString())).isPresent();
    }

    private TopicDrain topicDrain() {
        return new TopicDrain(
                old.reader(), "T", new TreeMap<>(Map.of(OLD, old.first.address())), ROUTE_TTL, () -> nanos);
    }

    private String obstacleAfter(int seconds, TopicDrain drain) throws Failure {
        nanos += Duration.ofSeconds(seconds).toNanos();
        return drain.obstacle(Set.of()).orElse("");
    }

    private void move(boolean pauses) throws Exception {
        new OrderedMove(old.reader(), old.own(), "T", Duration.ZERO, said::add).run(Set.of(), pauses);
    }

    private TakeoverRollback rollback() {
        return new TakeoverRollback(old.reader(), old.own(), Duration.ZERO);
    }

    private static void assertExit(int code, ThrowingCallable command) {
        assertThatThrownBy(command)
                .isInstanceOfSatisfying(Failure.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @ParameterizedTest
    @EnumSource(names = {"ONLY_SLAVES", "TWO_MASTERS"})
    void no_command_omits_a_broker_name_whose_master_is_unknown(Outage outage) throws Exception {
        begin(outage);

        assertExit(ExitCode.TRY_AGAIN, () -> old.reader().read());
        assertExit(ExitCode.TRY_AGAIN, () -> move(false));
        assertExit(ExitCode.TRY_AGAIN, () -> rollback().begin(_ -> {}));
        assertExit(ExitCode.TRY_AGAIN, () -> watch(OLD).gate().close(old.reader(), Set.of()));
        assertExit(ExitCode.TRY_AGAIN, () -> watch(OLD).poll());
        assertExit(ExitCode.USAGE, () -> watch("misspelled").poll());
        assertThat(watch("other").poll().isEmpty()).isTrue();
    }

    @Test
    void a_restarted_name_server_hides_no_broker_name() throws Exception {
        old.nameServers.getFirst().replicas = Map.of();

        assertThat(old.reader().oldLeaders()).containsEntry(OLD, old.first.address());
    }

    @Test
    void a_rollback_is_undone_without_an_old_master() throws Exception {
        old.trijet.permission = Permission.READ;
        begin(Outage.ONLY_SLAVES);

        assertThat(rollback().undo()).containsExactly("T");
    }

    @ParameterizedTest
    @EnumSource
    void a_watch_outlasts_an_election_and_starts_again_with_the_new_master(Outage outage) throws Exception {
        var check = closeAndWatch();
        assertThat(isDrainedAfter(0, check)).isFalse();
        begin(outage);
        assertThat(isDrainedAfter(600, check)).isFalse();
        assertThat(said).hasSize(1);

        old.elect(old.second);

        assertThat(isDrainedAfter(5, check)).isFalse();
        assertThat(old.nameServers).allMatch(one -> one.permission == Permission.READ);
        assertThat(isDrainedAfter(64, check)).isFalse();
        assertThat(isDrainedAfter(1, check)).isTrue();
    }

    @Test
    void a_new_master_is_closed_although_another_broker_does_not_respond() throws Exception {
        var check = closeAndWatch();
        old.other.kill();
        old.elect(old.second);

        assertThat(isDrainedAfter(0, check)).isFalse();
        assertThat(old.nameServers).allMatch(one -> one.permission == Permission.READ);
    }

    @Test
    void timed_messages_that_a_new_master_has_not_indexed_are_pending() throws Exception {
        old.second.runtime = Map.of("timerCongestNum", "0", "timerOffsetBehind", "7");
        old.elect(old.second);

        assertThat(watch(OLD).poll().findings())
                .singleElement()
                .matches(one -> one.why().startsWith("7 pending"));
    }

    @ParameterizedTest
    @EnumSource
    void an_ordered_topic_is_drained_only_once_consumers_have_caught_up_on_the_new_master(Outage outage)
            throws Exception {
        var drain = topicDrain();
        old.first.lag = 3;
        assertThat(obstacleAfter(0, drain)).contains("g=3");
        begin(outage);
        assertThat(obstacleAfter(600, drain)).contains("not known yet");

        old.elect(old.second);

        assertThat(obstacleAfter(1, drain)).contains("a master has changed");
        assertThat(old.second.permission).isEqualTo(Permission.READ);
        assertThat(obstacleAfter(34, drain)).contains("a master has changed");
        old.second.lag = 2;
        assertThat(obstacleAfter(1, drain)).contains("g=2");
        old.second.lag = 0;
        assertThat(obstacleAfter(1, drain)).isEmpty();
    }

    @Test
    void a_new_master_that_lacks_the_topic_has_not_drained_it() throws Exception {
        var drain = topicDrain();
        old.second.hasTopic = false;
        old.elect(old.second);

        assertThat(obstacleAfter(0, drain)).contains("lacks topic T");
        assertThat(obstacleAfter(600, drain)).contains("lacks topic T");
    }

    @ParameterizedTest
    @ValueSource(strings = {"enableDLegerCommitLog", "enableControllerMode"})
    void a_master_with_stale_settings_gets_no_producers_of_a_moved_topic(String setting) throws Exception {
        old.brokerSettings = setting + "=true";
        move(false);

        old.elect(old.second);

        assertThat(old.nameServers)
                .allSatisfy(one -> assertThat(one.values.reported("T")).contains("broker-a:4"));
        assertThat(rollback().begin(_ -> {})).isEmpty();
        assertThat(old.trijet.permission).isEqualTo(Permission.READ_WRITE);
    }

    @Test
    void a_repeated_move_repairs_the_override_and_removes_it_once_the_old_brokers_are_gone() throws Exception {
        move(false);
        var outdated = old.nameServers.getLast().values;
        outdated.order("T", "old:4");

        move(false);
        assertThat(outdated.reported("T")).contains("broker-a:4");

        begin(Outage.UNREGISTERED);
        move(false);
        assertThat(old.nameServers).allMatch(one -> one.values.isEmpty() && !one.values.isOn());
        assertExit(ExitCode.USAGE, () -> move(false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_move_waits_for_the_producers_of_a_name_server_that_ignored_the_pause(boolean ignores) throws Exception {
        old.nameServers.getLast().checksOrderConf = ignores;

        move(true);

        assertThat(said).filteredOn(line -> line.contains("will switch")).hasSize(ignores ? 2 : 1);
        assertThat(said).filteredOn(line -> line.contains("cannot pause")).hasSize(ignores ? 1 : 0);
    }
}
