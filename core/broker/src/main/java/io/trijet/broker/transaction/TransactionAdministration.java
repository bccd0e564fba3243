// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.broker.transaction.TransactionLists.Lookup;
import io.trijet.cluster.activity.NodeEvents;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.TransactionRequest.DecideTransaction;
import io.trijet.protocol.TransactionRequest.ListTransactions;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.text.PlainLine;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Write;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.transaction.HalfMessages;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets an operator list transactions, and commit or roll back one that is undecided or given up.
///
/// Owned by the shard's lane. The decision is one record, the verdict. `TransactionChecker` delivers the message of a
/// verdict that commits, on whichever node leads by then.
record TransactionAdministration(
        ShardContext context,
        Transactions.Parts parts,
        TransactionLists lists,
        TransactionLog log,
        EndTransactionHandler ends)
        implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionAdministration.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("audit");
    private static final Response CHANGED = Response.reject(
            ResponseCode.SERVICE_NOT_AVAILABLE, "the transactions have changed since they were listed: try again");

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                ListTransactions.class,
                (list, exchange) -> whenCertain(exchange, () -> exchange.answer(lists.page(list))));
        handlers.on(
                DecideTransaction.class, (decide, exchange) -> whenCertain(exchange, () -> decide(decide, exchange)));
    }

    private void whenCertain(Exchange exchange, RequestSteps.Step step) {
        var tooEarly = parts.level()
                .rejection(FeatureLevel.ACCOUNTS, "commands for transactions")
                .map(level -> Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, level.message()));
        if (exchange.rejectIfPresent(tooEarly)) return;

        Runnable notLeader = () -> exchange.answer(parts.leadership().notLeader());
        Runnable next = () -> {
            if (log.isReady()) exchange.steps().run(step);
            else notLeader.run();
        };
        // A step may append, which replication does not expect during its callback.
        exchange.await(parts.leadership()::whenCertain, () -> exchange.yieldThen(next), notLeader);
    }

    private void decide(DecideTransaction request, Exchange exchange) throws ColdReadException {
        switch (isOpen(request)
                ? CachedReads.attempt(() -> lists.read(request.stage(), request.index()))
                : new Lookup.Absent()) {
            case Lookup.Present(var message) -> decide(request, message, exchange);
            case Lookup.Absent _ -> exchange.answer(CHANGED);
            case Lookup.Corrupt _ ->
                exchange.reject(ResponseCode.SERVICE_NOT_AVAILABLE, "the message is corrupt: wait for its repair");
            case Lookup.Archived(var retry) -> exchange.answer(retry);
        }
    }

    /// Returns true if the operator may still commit or roll back the transaction. Returns false if someone else
    /// may have decided it since it was listed.
    private boolean isOpen(DecideTransaction request) {
        if (request.verdictEnd() != parts.writer().nextOffset(HalfMessages.VERDICTS)) return false;
        return switch (request.stage()) {
            case UNDECIDED ->
                parts.pending().undecided(request.index()) != null && !ends.hasWaitingDecision(request.index());
            case GIVEN_UP -> true;
            case VERDICT -> false;
        };
    }

    private void decide(DecideTransaction request, StoredMessage message, Exchange exchange) {
        var entry = TransactionLists.entry(request.stage(), request.index(), message);
        // The permissions were checked for the topic that the request names.
        if (!entry.topic().equals(request.topic()) || !entry.messageId().equals(request.messageId())) {
            exchange.answer(CHANGED);
        } else if (request.isCommit() && parts.topics().find(entry.topic()) == null) {
            exchange.reject(
                    ResponseCode.TOPIC_NOT_EXIST, "topic " + entry.topic() + " does not exist: create it first");
        } else {
            var verdict = HalfMessages.verdict(message, entry.halfOffset(), request.isCommit());
            var full = log.addVerdict(verdict, outcome -> stored(outcome, exchange));
            if (full == null) audit(request, entry.halfOffset(), exchange.request());
            else exchange.answer(full);
        }
    }

    private static void stored(AppendOutcome outcome, Exchange exchange) {
        if (Write.TRANSACTION_END.succeeded(outcome)) exchange.answer(Response.ok());
        else exchange.reject(ResponseCode.SERVICE_NOT_AVAILABLE, "the decision may or may not be stored: try again");
    }

    private void audit(DecideTransaction request, long halfOffset, ArrivedRequest by) {
        var user = Objects.requireNonNullElse(by.user(), "-");
        var action = request.isCommit() ? "transaction commit" : "transaction rollback";
        var logger = context.config().settings().access().isAudited() ? AUDIT : LOG;
        logger.info(
                "user={} request=\"{}\" topic={} id={} halfOffset={} remote={}",
                PlainLine.of(user),
                action,
                request.topic(),
                PlainLine.of(request.messageId()),
                halfOffset,
                by.remote());
        parts.events()
                .add(
                        NodeEvents.Kind.COMMAND,
                        action + " " + request.topic(),
                        user + " at " + by.remote().host());
    }
}
