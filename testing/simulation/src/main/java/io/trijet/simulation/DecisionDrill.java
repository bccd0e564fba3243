// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// A producer repeats its commits and rollbacks without waiting for their responses, at any node. Each must succeed,
/// and a committed message is delivered once.
final class DecisionDrill implements Drill {
    private static final String GROUP = "deciders";
    private static final int TRANSACTION_COUNT = 3;

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private final List<String> committed = new ArrayList<>();
    private int sentCount;

    DecisionDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "decider");
        queue = stage.createQueue("decided", ClientRequests.KEPT);
    }

    @Override
    public void run() {
        recheck();
    }

    @Override
    public void recheck() {
        for (int count = 0; count < TRANSACTION_COUNT; count++) transact(stage.chance.nextInt(3) > 0);
        stage.pass(500);
        stage.expect("each committed message is delivered once", BlockingClient.ids(client.read(queue)), committed);
    }

    private void transact(boolean commits) {
        var id = "decided-" + sentCount++;
        var half = MessageProperties.of(PropertyNames.TRANSACTION_PREPARED, "true")
                .with(PropertyNames.PRODUCER_GROUP, GROUP);
        var decision = decision(GROUP, queue, id, client.send(queue, id, 8, half), commits);
        var node = stage.any(stage.cluster.members());
        for (var response : client.callAll(node, Collections.nCopies(stage.chance.nextInt(2, 5), decision)))
            stage.require(
                    "a repeated decision succeeds",
                    response.code() == ResponseCode.SUCCESS,
                    String.valueOf(response.remark()));
        if (commits) committed.add(id);
    }

    /// Returns the commit or rollback of the half message whose send got the response `sent`.
    static SimulatedClient.RequestSpec decision(String group, QueueId queue, String id, Frame sent, boolean commits) {
        var storedAt = MessageId.parse(Objects.requireNonNull(sent.fields().get("msgId")));
        return ClientRequests.of(
                RequestCode.END_TRANSACTION,
                Fields.builder()
                        .add("producerGroup", group)
                        .add("tranStateTableOffset", SimulatedConsumer.number(sent, "queueOffset"))
                        .add("commitLogOffset", storedAt.physicalOffset())
                        .add(
                                "commitOrRollback",
                                commits ? MessageSysFlag.TRANSACTION_COMMIT : MessageSysFlag.TRANSACTION_ROLLBACK)
                        .add("msgId", id)
                        .add("bname", queue.broker()));
    }
}
