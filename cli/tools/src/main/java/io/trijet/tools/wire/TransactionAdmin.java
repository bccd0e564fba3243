// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.TransactionRequest.DecideTransaction;
import io.trijet.protocol.TransactionRequest.ListTransactions;
import io.trijet.protocol.TransactionRequest.Stage;
import io.trijet.protocol.body.TransactionPage;
import io.trijet.protocol.body.TransactionPage.Entry;
import io.trijet.protocol.body.TransactionPage.State;
import io.trijet.protocol.json.Json;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The transactions of one broker name that no producer has decided, as its leader listed them, and decisions on
/// them. The leader rejects a decision if anybody else has made one since the listing. Not thread-safe.
public final class TransactionAdmin {
    /// The maximum number of attempts while the leader responds busy, as when it fetches a page's messages from the
    /// archive.
    private static final int MAX_ATTEMPTS = 50;
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Requests requests;
    private final String broker;
    private final List<Address> leader;
    private final SortedMap<Long, Entry> byHalfOffset = new TreeMap<>();
    private final Set<Stage> corrupt = EnumSet.noneOf(Stage.class);
    private long verdictEnd;

    private TransactionAdmin(Requests requests, String broker, Address leader) {
        this.requests = requests;
        this.broker = broker;
        this.leader = List.of(leader);
    }

    /// Lists the matching transactions of every shard. Reads undecided transactions, then given-up ones, then
    /// decisions, so a transaction that changes state meanwhile is not missed; its latest entry wins.
    public static List<TransactionAdmin> list(ClusterAdmin cluster, Optional<String> topic, Predicate<Entry> isWanted)
            throws Failure, InterruptedException {
        var all = new ArrayList<TransactionAdmin>();
        for (var leader : cluster.leaders().entrySet()) {
            var one = new TransactionAdmin(cluster.requests(), leader.getKey(), leader.getValue());
            one.read(topic, Stage.UNDECIDED, isWanted);
            one.read(topic, Stage.GIVEN_UP, isWanted);
            one.verdictEnd = one.read(topic, Stage.VERDICT, isWanted);
            all.add(one);
        }
        return all;
    }

    /// Reads all pages of one stage, keeps the wanted entries, and returns the index after the stage's last entry.
    private long read(Optional<String> topic, Stage stage, Predicate<Entry> isWanted)
            throws Failure, InterruptedException {
        for (long index = 0; ; ) {
            var answer = ask(RequestCode.LIST_TRANSACTIONS, new ListTransactions(topic, stage, index).fields());
            var page = TransactionPage.fromJson(Json.read(answer.body()));
            page.entries().stream().filter(isWanted).forEach(entry -> byHalfOffset.put(entry.halfOffset(), entry));
            if (page.corruptCount() > 0) corrupt.add(stage);
            index = page.next();
            if (page.isLast()) return index;
        }
    }

    private Frame ask(int code, Fields fields) throws Failure, InterruptedException {
        var named = Fields.builder().add("bname", broker).addAll(fields).build();
        for (int attempt = 1; ; attempt++) {
            var answer = requests.send(leader, code, named, Response.NO_BODY);
            if (answer.code() != ResponseCode.SYSTEM_BUSY || attempt == MAX_ATTEMPTS)
                return Requests.checked(leader.getFirst(), code, answer);
            Thread.sleep(PAUSE);
        }
    }

    public String broker() {
        return broker;
    }

    /// Returns the listed transactions, oldest first.
    public List<Entry> entries() {
        return List.copyOf(byHalfOffset.values());
    }

    /// Returns whether the listing is complete; false if corrupt records were skipped.
    public boolean isComplete() {
        return corrupt.isEmpty();
    }

    /// Commits or rolls back an undecided or given-up transaction, and waits until the decision is committed to the
    /// log.
    public void decide(Entry entry, boolean isCommit) throws Failure, InterruptedException {
        var stage = entry.state() == State.UNDECIDED ? Stage.UNDECIDED : Stage.GIVEN_UP;
        if (stage == Stage.GIVEN_UP && corrupt.contains(Stage.VERDICT))
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    "an earlier decision on " + broker + " is corrupt, and may concern " + entry.messageId(),
                    "wait for its repair; see trijet status");

        var request =
                new DecideTransaction(entry.topic(), entry.messageId(), stage, entry.index(), isCommit, verdictEnd);
        ask(RequestCode.DECIDE_TRANSACTION, request.fields());
        verdictEnd++;
    }
}
