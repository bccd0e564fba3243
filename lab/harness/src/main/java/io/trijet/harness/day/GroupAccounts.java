// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.ConsolePages;
import io.trijet.api.answer.GroupAccount;
import io.trijet.harness.application.ApplicationFleet;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.OperatorCommands;
import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.LedgerReader;
import io.trijet.harness.promise.AccountJudge;
import io.trijet.harness.promise.PromiseBreach;
import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.body.DropReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/// Runs `group describe` for the groups of a day, and compares it with the ledger. Single-threaded.
record GroupAccounts(OperatorCommands operator, ApplicationFleet fleet) {
    /// A filtered consumer passes unwanted messages when its long poll ends, and commits every 5 s. A half message
    /// whose send was repeated is checked within 36 s.
    private static final Duration AGREES_WITHIN = Duration.ofSeconds(45);

    /// A message that a stopped remoting POP consumer did not acknowledge is owed for its invisible time of 60 s.
    private static final Duration POP_AGREES_WITHIN = Duration.ofSeconds(70);

    private static final Duration POLL = Duration.ofSeconds(2);

    /// Returns the groups whose description still differs when their clients have had time to commit.
    List<PromiseBreach> differences() throws ClusterException, InterruptedException {
        var running = fleet.roles();
        var differing = new LinkedHashMap<LedgerReader, String>();
        for (var reader : fleet.read().readers())
            if (running.contains(reader.role()) && reader.role().kind() != ClientKind.BROADCASTING)
                differing.put(reader, "");
        awaitAgreement(differing, _ -> true, AGREES_WITHIN);
        awaitAgreement(differing, kind -> kind == ClientKind.POP, POP_AGREES_WITHIN.minus(AGREES_WITHIN));
        return differing.entrySet().stream()
                .map(one -> new PromiseBreach(
                        PromiseBreach.Kind.WRONG_ACCOUNT, one.getKey().name(), LedgerEntry.nowMicros(), one.getValue()))
                .toList();
    }

    /// Removes each group of the awaited kinds from `differing` once its description agrees.
    private void awaitAgreement(Map<LedgerReader, String> differing, Predicate<ClientKind> isAwaited, Duration within)
            throws ClusterException, InterruptedException {
        var awaited = differing.keySet().stream()
                .filter(group -> isAwaited.test(group.role().kind()))
                .collect(Collectors.toCollection(ArrayList::new));
        Polling.until(within, POLL, () -> {
            for (var group : awaited)
                compare(group).ifPresentOrElse(text -> differing.put(group, text), () -> differing.remove(group));
            awaited.retainAll(differing.keySet());
            return awaited.isEmpty();
        });
    }

    private Optional<String> compare(LedgerReader group) throws ClusterException, InterruptedException {
        var json = JsonMapper.shared().readTree(operator.run("group", "describe", group.name(), "-o", "json"));
        var page = AnswerJson.read(json, ConsolePages.ConsumerPage.class);
        var drops = page.account().flatMap(GroupAccount::dropped);
        if (drops.isEmpty())
            return Optional.of("group describe reports no account; missing broker names: " + page.missing());
        var totals = page.account().orElseThrow().totals();
        long expired = drops.get().stream()
                .filter(drop -> drop.reason().equals(DropReason.DEAD_LETTER_RETENTION.label()))
                .mapToLong(GroupAccount.DroppedMessages::messages)
                .sum();
        var causes = page.consumer().causes().stream()
                .map(ConsolePages.LagCause::kind)
                .toList();
        var described = new AccountJudge.Described(
                totals.owed(), totals.dropped() - expired, page.consumer().deadLetters() + expired, causes);
        return new AccountJudge(fleet.read(), fleet.timeline()).differences(group, described);
    }
}
