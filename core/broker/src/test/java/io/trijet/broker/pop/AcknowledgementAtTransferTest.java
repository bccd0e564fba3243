// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Test;

/// Acknowledgements are stored at the end of a pass of the lane, when the node may no longer lead.
final class AcknowledgementAtTransferTest {
    @Test
    void an_acknowledgement_that_was_not_stored_is_not_confirmed_and_the_message_is_redelivered() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var client = new PoppingClient(world, "g");
        assertThat(client.popBodies("T")).isEmpty();
        world.send("T", 0, "m");
        var popped = client.pop(client.request("T"));
        var fields =
                client.acknowledgement(popped, ConsumerWorld.messages(popped).getFirst());
        world.settle();
        var leader = world.leader();
        var successor = world.node(leader == world.node(0) ? 1 : 0);

        int request = world.post(leader, client.line(), RequestCode.ACK_MESSAGE, fields.build());
        leader.broker().transfer(ConsumerWorld.SHARD, successor.machine().id(), _ -> {});
        world.world.runFor(15 * SECOND);

        assertThat(client.line().answer(request)).isEmpty();
        assertThat(client.line().closedBecause()).contains("leadership was lost");
        assertThat(new PoppingClient(world, "g").popBodies("T")).containsExactly("m");
    }
}
