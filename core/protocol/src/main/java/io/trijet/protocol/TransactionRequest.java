// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.LEADER_OF_SAFE_TERM;
import static io.trijet.protocol.Command.Scope.BROKER;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.toTopic;
import static io.trijet.protocol.access.Action.GET;
import static io.trijet.protocol.access.Action.PUB;
import static io.trijet.protocol.access.Action.UPDATE;

import io.trijet.protocol.access.RequiredAccess;
import java.util.List;
import java.util.Optional;

/// An operator's requests for transactions that their producers have not decided. Trijet extensions.
public sealed interface TransactionRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(
                    to("LIST_TRANSACTIONS", 4064, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new ListTransactions(in.optionalText("topic"), stage(in), in.number("index")),
                    (list, cluster) -> List.of(list.topic()
                            .map(name -> toTopic(name, GET))
                            .orElseGet(() -> RequiredAccess.to(cluster, GET)))),
            command(
                    to("DECIDE_TRANSACTION", 4065, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new DecideTransaction(
                            in.text("topic"),
                            in.text("msgId"),
                            stage(in),
                            in.number("index"),
                            in.flag("commit", false),
                            in.number("verdictEnd")),
                    (decide, _) -> List.of(toTopic(decide.topic(), UPDATE), toTopic(decide.topic(), PUB))));

    /// The three lists in which a shard records transactions, in the order in which a transaction enters them.
    /// Entries are removed only from `UNDECIDED`.
    enum Stage {
        /// Half messages, indexed by position.
        UNDECIDED,
        /// Copies of the half messages that reached the maximum number of checks, indexed by queue offset.
        GIVEN_UP,
        /// Operators' decisions, indexed by queue offset.
        VERDICT
    }

    private static Stage stage(Fields in) throws InvalidRequestException {
        var name = in.text("stage", Stage.UNDECIDED.name());
        for (var stage : Stage.values()) if (stage.name().equals(name)) return stage;
        throw new InvalidRequestException(ResponseCode.INVALID_PARAMETER, "unknown stage '" + name + "'");
    }

    /// Requests the `TransactionPage` that starts at `index`.
    record ListTransactions(Optional<String> topic, Stage stage, long index) implements TransactionRequest {
        public Fields fields() {
            var fields = Fields.builder().add("stage", stage.name()).add("index", index);
            topic.ifPresent(name -> fields.add("topic", name));
            return fields.build();
        }
    }

    /// Records an operator's decision to commit or roll back a transaction. `verdictEnd` is the end of the list of
    /// decisions as the sender last read it; the request fails if the list has grown since. This keeps a retry or a
    /// second operator from deciding a transaction twice.
    record DecideTransaction(String topic, String messageId, Stage stage, long index, boolean isCommit, long verdictEnd)
            implements TransactionRequest {
        public Fields fields() {
            return Fields.builder()
                    .add("topic", topic)
                    .add("msgId", messageId)
                    .add("stage", stage.name())
                    .add("index", index)
                    .add("commit", isCommit)
                    .add("verdictEnd", verdictEnd)
                    .build();
        }
    }
}
