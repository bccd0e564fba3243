// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.grpc.wire.Publishing;
import io.trijet.grpc.wire.Settings;
import io.trijet.session.call.Abort;
import io.trijet.session.call.Call;
import io.trijet.session.call.Caller;
import io.trijet.session.call.GrpcClientConnection;
import io.trijet.session.call.Method;
import io.trijet.session.call.Responder;
import io.trijet.session.call.SessionLane;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// The broker closes a session, as it does while its node installs a snapshot.
final class ClosedSessionTest {
    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final Environment environment = machine.start();
    private final SessionLane lane = new SessionLane(machine.lane("sessions"), machine.clock(), Tuning.STANDARD);
    private final Caller caller = Caller.of(new GrpcClientConnection(new Address("10.0.1.1", 1), false), _ -> "");
    private final List<String> ends = new ArrayList<>();

    private Call stream(String name) {
        return new Call(lane, Method.TELEMETRY, caller, OptionalLong.empty(), new Responder() {
            @Override
            public void send(MessageLite message) {}

            @Override
            public void finish(List<? extends MessageLite> messages) {
                ends.add(name + " finished");
            }

            @Override
            public void abort(Abort code, String why) {
                ends.add(name + " aborted");
            }

            @Override
            public void readNext() {}
        });
    }

    @Test
    void closing_a_session_ends_established_streams_but_not_one_that_waits_for_its_settings() {
        var memory = environment.memory().open(MemoryHolder.SESSIONS);
        var settings = Settings.newBuilder()
                .setPublishing(Publishing.getDefaultInstance())
                .build();
        var session = new Session(lane, caller, ClientHeartbeats.of("client", settings), _ -> {}, memory);
        session.attach(stream("established"), settings).sent = settings;
        session.attach(stream("waiting"), settings);

        session.close("the node is not ready to serve");
        world.runFor(Duration.ofSeconds(1).toNanos());

        assertThat(ends).containsExactly("established finished");
        assertThat(memory.heldBytes()).isZero();
    }
}
