// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// How long a call stays charged.
final class CallTest implements Responder {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final MemoryAccount memory = MemoryBudget.standard().open(MemoryHolder.GRPC_CALLS);
    private final Call call;

    CallTest() {
        machine.start();
        var lane = new SessionLane(machine.lane("sessions"), machine.clock(), Tuning.STANDARD);
        var caller = Caller.of(new GrpcClientConnection(new Address("10.0.1.1", 1), false), _ -> "");
        call = new Call(lane, Method.HEARTBEAT, caller, OptionalLong.empty(), this);
        call.chargeTo(memory, 100);
    }

    @Test
    void a_cancelled_call_is_charged_until_its_last_timer_has_run_or_is_cancelled() {
        call.post(() -> {
            var late = call.after(10 * SECOND, () -> {});
            call.after(2 * SECOND, late::cancel);
            call.cancel();
        });

        world.runFor(SECOND);
        assertThat(memory.heldBytes()).isEqualTo(100);
        world.runFor(2 * SECOND);
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void an_operation_that_fails_to_start_does_not_keep_its_call_charged() {
        call.post(() -> {
            assertThatThrownBy(() -> call.await(
                            _ -> {
                                throw new IllegalStateException();
                            },
                            _ -> {}))
                    .isInstanceOf(IllegalStateException.class);
            call.cancel();
        });

        world.runFor(SECOND);

        assertThat(call.isOver()).isTrue();
        assertThat(memory.heldBytes()).isZero();
    }

    @Override
    public void send(MessageLite message) {}

    @Override
    public void finish(List<? extends MessageLite> messages) {}

    @Override
    public void abort(Abort code, String why) {}

    @Override
    public void readNext() {}
}
