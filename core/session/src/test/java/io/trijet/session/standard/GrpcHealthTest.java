// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.standard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.grpc.health.HealthCheckRequest;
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
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class GrpcHealthTest implements Responder {
    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final Call call;
    private int checkCount;
    private int sentCount;

    GrpcHealthTest() {
        machine.start();
        var lane = new SessionLane(machine.lane("sessions"), machine.clock(), Tuning.STANDARD);
        var caller = Caller.of(new GrpcClientConnection(new Address("10.0.1.1", 1), false), _ -> "");
        call = new Call(lane, Method.WATCH, caller, OptionalLong.empty(), this);
    }

    @Test
    void a_watch_stops_checking_when_sending_a_change_ends_its_call() {
        var health = new GrpcHealth(() -> ++checkCount == 1);
        call.post(() -> health.check(HealthCheckRequest.getDefaultInstance(), call));

        world.runFor(Duration.ofSeconds(10).toNanos());

        assertThat(sentCount).isEqualTo(2);
        assertThat(checkCount).isEqualTo(2);
    }

    @Override
    public void send(MessageLite message) {
        if (++sentCount == 2) call.cancel();
    }

    @Override
    public void finish(List<? extends MessageLite> messages) {}

    @Override
    public void abort(Abort code, String why) {}

    @Override
    public void readNext() {}
}
