// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.mirror.Mirror;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.MirrorHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/// Clusters of one node in one world, without faults, for directed tests in which mirrors run in several directions.
final class MirroredSites {
    static final String GROUP = "billing";
    static final QueueId QUEUE = new QueueId(SimulatedCluster.SHARD, MirroredSite.TOPIC, 0);

    private final World world = new World(1);
    private final RunPlan plan = RunPlan.draw(
            world, RunOptions.of(Optional.of(ReplicationMode.RAFT), 0).with(Fault.MIRROR));
    private final SimulatedCluster model =
            new SimulatedCluster(world, plan.withoutFaults(1, 1), new Situations(), MirroredSites::violated);
    private int mirrorCount;

    private static void violated(Violation violation) {
        throw new AssertionError(violation.toString());
    }

    /// It has no topic yet.
    MirroredSite site(char letter, int shards) throws IOException {
        var site = new MirroredSite(
                "" + letter, model.another(letter, "site-" + letter, plan.withoutFaults(1, shards)), List.of());
        site.form();
        return site;
    }

    SimulatedMirror mirror(MirroredSite from, MirroredSite to) {
        return mirror(from, to, "mirror", Optional.empty());
    }

    SimulatedMirror mirror(MirroredSite from, MirroredSite to, String name, Optional<String> copyBack) {
        var mirror = new SimulatedMirror(
                new NodeId("mirror" + mirrorCount++), from, to, new MirrorHistory(), MirroredSites::violated);
        mirror.options(new Mirror.Options(name, MirroredSite.TOPIC, "*", 0, Duration.ofSeconds(2), copyBack));
        mirror.repair();
        return mirror;
    }

    /// Returns its notes.
    static String once(SimulatedMirror mirror) {
        mirror.runOnce();
        mirror.source().await("the mirror copies everything", mirror::isStopped);
        return String.join("\n", mirror.notes());
    }

    void pass(long seconds) {
        world.runFor(seconds * RunPlan.SECOND);
    }

    /// One batch, with a message for each letter.
    static void send(MirroredSite site, String letters) {
        send(site, QUEUE, letters);
    }

    static void send(MirroredSite site, QueueId queue, String letters) {
        var drafts = letters.chars()
                .mapToObj(id -> new SendProtocol.Draft(Character.toString(id), new byte[1]))
                .toList();
        call(site, queue.broker(), SendProtocol.request(new SendProtocol.Load(queue, drafts), 2, 0));
    }

    static void send(MirroredSite site, MessageProperties properties, int sysFlag) {
        var body = MemorySegment.ofArray(new byte[1]);
        var frame = RequestEncoder.frame(new Request.Send(
                "producers",
                QUEUE.topic(),
                QUEUE.topic(),
                1,
                0,
                sysFlag,
                1,
                0,
                properties,
                0,
                OptionalInt.empty(),
                false,
                body));
        call(
                site,
                QUEUE.broker(),
                new SimulatedClient.RequestSpec(frame.code(), frame.fields(), body, MirroredSite.TIMEOUT_NANOS));
    }

    static void call(MirroredSite site, String broker, SimulatedClient.RequestSpec ask) {
        var answers = new ArrayList<Optional<Frame>>();
        site.request(broker, ask, answers::add);
        site.await("the request is answered", () -> !answers.isEmpty());
        assertThat(answers.getFirst()).matches(MirroredSite::isSuccess);
    }

    static Frame call(MirroredSite site, int code, Fields.Builder fields) {
        return site.call(QUEUE.broker(), code, fields.build(), ResponseCode.SUCCESS);
    }

    static String letters(MirroredSite site) {
        return site.read(QUEUE).stream().map(MirroredProducer::id).collect(Collectors.joining());
    }

    static void commit(MirroredSite site, long offset) {
        var fields = SimulatedConsumer.queueFields(GROUP, QUEUE)
                .add("commitOffset", offset)
                .add(PullSysFlag.OFFSET_VERIFIED, true);
        call(site, RequestCode.UPDATE_CONSUMER_OFFSET, fields);
    }
}
