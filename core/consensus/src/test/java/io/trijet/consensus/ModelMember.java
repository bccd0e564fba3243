// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/// The real core on a model log and a model disk: the smallest driver. A record is one position long and is
/// its term, and with it the voters if it changes them.
///
/// `ModelDisk` lists what is durable. The records below `start` are deleted: they stay in `log` for the invariants, but
/// the rules see only `outline`.
final class ModelMember {
    /// The value of `awaitedState` while the broker state is lost, and no snapshot has replaced it.
    static final int STATE_LOST = -1;

    final int number;
    final int members;
    /// Who votes before the log says anything.
    final VotingConfiguration initial;
    final boolean isPreferred;
    final List<Long> log = new ArrayList<>();
    final List<SentMessage> outbox = new ArrayList<>();
    HardState hardState = HardState.EMPTY;
    Generation generation = Generation.FIRST;
    KnownConfigurations<ModelConfiguration> configurations;
    int start;
    /// Whether the term history lists the term of the last deleted record, even if no other record of it is left.
    boolean listsStartTerm;
    /// The position that the log must reach before a snapshot's state applies; 0 if the member has its state.
    int awaitedState;
    int persisted;
    long safeMark;
    /// False: what is appended stays in memory until `persist`.
    boolean writesThrough = true;
    /// Its disk was wiped: the others do not know its directory id, and it may not vote.
    boolean isStranger;
    boolean isUp;
    long nowNanos;

    private final BiConsumer<ModelMember, Effect> watcher;
    private final RandomGenerator chance;
    private Optional<Consensus> running = Optional.empty();
    private Optional<SentMessage.Append> unanswered = Optional.empty();

    ModelMember(
            int number,
            int members,
            VotingConfiguration initial,
            boolean isPreferred,
            RandomGenerator chance,
            BiConsumer<ModelMember, Effect> watcher) {
        this.number = number;
        this.members = members;
        this.initial = initial;
        this.isPreferred = isPreferred;
        this.chance = chance;
        this.watcher = watcher;
        configurations = KnownConfigurations.of(new ModelConfiguration(0, initial));
    }

    Consensus core() {
        return running.orElseThrow();
    }

    /// From what is durable.
    void start() {
        isUp = true;
        unanswered = Optional.empty();
        outbox.clear();
        while (log.size() > persisted) log.removeLast();
        safeMark = Math.min(safeMark, persisted);
        configurations = configurations.truncatedTo(log.size());
        running = Optional.of(new Consensus(
                ConsensusConfig.defaults(),
                number,
                configurations.current().voting(),
                isPreferred,
                hardState,
                last(),
                safeMark,
                chance,
                nowNanos));
        step(new Event.Persisted(persisted));
        if (counts()) step(new Event.Eligible(true));
    }

    /// Returns true if this member may vote, and its acknowledgements count.
    boolean counts() {
        return !isStranger && awaitedState == 0;
    }

    void crash() {
        isUp = false;
    }

    void wipe() {
        var first = KnownConfigurations.of(new ModelConfiguration(0, initial));
        new ModelDisk(HardState.EMPTY, List.of(), 0, false, 0, 0, first, true).restoreTo(this);
    }

    /// Only the founder counts at first, and only it can rely on what it knew to be committed.
    void enter(Generation newer, boolean isFounder) {
        generation = newer;
        isStranger = !isFounder;
        if (isStranger) safeMark = 0;
        configurations = configurations.learned(new ModelConfiguration(newer.firstTerm(), newer.founders()));
        step(new Event.Recovered(newer));
        step(new Event.Eligible(isFounder));
    }

    void step(Event event) {
        if (!isUp) return;
        perform(core().step(nowNanos, event));
    }

    private void perform(List<Effect> effects) {
        for (var effect : effects) {
            watcher.accept(this, effect);
            switch (effect) {
                case Effect.SaveHardState(var newer) -> hardState = newer;
                case Effect.Send(int to, var message) -> outbox.add(new SentMessage.Election(number, to, message));
                case Effect.ChangeRole change -> {
                    if (change.role() instanceof RaftRole.Leader) open(change.term());
                }
                case Effect.Commit(long position) -> safeMark = position;
                case Effect.ReadConfirmed _, Effect.ReadRejected _, Effect.Fence _, Effect.Unfence _ -> {}
                case Effect.Fail _ -> isUp = false;
            }
        }
    }

    private void open(long term) {
        log.add(term);
        step(new Event.LogEndsAt(last()));
        step(new Event.Opened(log.size()));
        if (writesThrough) persist();
    }

    void append() {
        if (!leads()) fail("n" + number + " does not lead");
        log.add(core().term());
        step(new Event.LogEndsAt(last()));
        if (writesThrough) persist();
    }

    /// As leader: one step towards these voters, if one is due. One that was left out hands over first.
    boolean change(int wanted) {
        var voters = core().configuration().all();
        boolean isLeftOut = !voters.contains(number);
        if (isLeftOut) step(new Event.Transfer(voters.at(0)));
        var next = leads() ? core().nextConfiguration(MemberSet.ofBits(wanted)) : Optional.<VotingConfiguration>empty();
        if (next.isEmpty()) return false;
        add(new ModelConfiguration(core().term(), next.get()).encoded());
        step(new Event.LogEndsAt(last()));
        configure();
        if (writesThrough) persist();
        return true;
    }

    private void add(long record) {
        log.add(record);
        ModelConfiguration.of(record, log.size()).ifPresent(next -> configurations = configurations.appended(next));
    }

    private void configure() {
        configurations = configurations.truncatedTo(log.size());
        var voting = configurations.current().voting();
        if (!voting.equals(core().configuration())) step(new Event.Configured(voting));
    }

    /// Receives the configuration that another member reports as committed.
    void learnFrom(ModelMember other) {
        configurations = configurations.learned(other.configurations.committed(other.safeMark));
        configure();
    }

    static long termOf(long record) {
        return record & ((1L << ModelConfiguration.VOTERS) - 1);
    }

    void persist() {
        persisted = log.size();
        step(new Event.Persisted(persisted));
        if (awaitedState > 0 && awaitedState <= persisted) applyState();
        if (unanswered.isPresent()) acknowledge(unanswered.get());
    }

    private void applyState() {
        safeMark = Math.max(safeMark, awaitedState);
        awaitedState = 0;
        step(new Event.Eligible(counts()));
    }

    void deleteBelow(int position) {
        start = position;
        listsStartTerm = termOf(log.get(position)) == termOf(log.get(position - 1));
    }

    /// Installs a snapshot that `SnapshotRule` has accepted.
    void install(SentMessage.Snapshot snapshot) {
        if (!log.equals(snapshot.below())) {
            configurations = configurations.beforeReset(snapshot.at(), safeMark);
            log.clear();
            log.addAll(snapshot.below());
            start = snapshot.at();
            listsStartTerm = true;
            safeMark = start;
        }
        awaitedState = snapshot.stateAt();
        unanswered = Optional.empty();
        step(new Event.Eligible(counts()));
        step(new Event.LogEndsAt(last()));
        configure();
        persist();
    }

    /// As leader, to one other: the first `end` records.
    void ship(int to, int end, long sentNanos) {
        if (!leads()) fail("n" + number + " does not lead");
        var records = List.copyOf(log.subList(0, end));
        outbox.add(new SentMessage.Append(number, to, core().term(), records, safeMark, sentNanos));
    }

    void receive(SentMessage letter, boolean counts) {
        if (!isUp) return;
        switch (letter) {
            case SentMessage.Election reported -> step(new Event.Received(reported.from(), counts, reported.message()));
            case SentMessage.Append append -> accept(append);
            case SentMessage.Snapshot snapshot -> step(new Event.LeaderSeen(snapshot.from(), snapshot.term()));
            case SentMessage.Ack ack ->
                step(new Event.Acknowledged(ack.from(), ack.term(), ack.position(), counts, ack.echoNanos()));
        }
    }

    private void accept(SentMessage.Append append) {
        step(new Event.LeaderSeen(append.from(), append.term()));
        if (!isUp || append.term() != core().term()) return;
        int theirEnd = append.records().size();
        int common = (int) history(log).commonWith(history(append.records())).orElseThrow();
        if (common < theirEnd) {
            if (common < log.size()) cutTo(common);
            if (!isUp) return;
            append.records().subList(common, theirEnd).forEach(this::add);
        }
        step(new Event.LogEndsAt(last()));
        configure();
        step(new Event.CommittedTo(Math.min(append.safe(), theirEnd)));
        if (awaitedState == 0) safeMark = Math.max(safeMark, Math.min(append.safe(), theirEnd));
        unanswered = Optional.of(append);
        if (writesThrough) persist();
        else acknowledge(append);
    }

    void cutTo(int position) {
        while (log.size() > position) log.removeLast();
        persisted = Math.min(persisted, position);
        step(new Event.LogEndsAt(last()));
        configure();
        step(new Event.Persisted(persisted));
    }

    private void acknowledge(SentMessage.Append append) {
        if (core().term() != append.term()) return;
        long position = Math.min(persisted, append.records().size());
        outbox.add(new SentMessage.Ack(number, append.from(), append.term(), position, append.sentNanos()));
    }

    boolean leads() {
        return isUp && core().role() instanceof RaftRole.Leader;
    }

    LogEnd last() {
        return log.isEmpty() ? LogEnd.EMPTY : new LogEnd(termOf(log.getLast()), log.size());
    }

    /// Returns what a handshake reports about the log. Like the real log, it forgets the terms of deleted records.
    LogOutline outline() {
        long startTerm = start == 0 ? 0 : termOf(log.get(start - 1));
        boolean holdsStartTerm = start < log.size() && termOf(log.get(start)) == startTerm;
        long firstTerm = listsStartTerm || holdsStartTerm ? startTerm : startTerm + 1;
        var terms = new ArrayList<TermHistory.Term>();
        for (var term : history(log).terms())
            if (term.term() >= firstTerm)
                terms.add(new TermHistory.Term(term.term(), Math.max(start, term.position())));
        return new LogOutline(new TermHistory(start, log.size(), terms), startTerm, last().term(), safeMark);
    }

    static TermHistory history(List<Long> records) {
        var terms = new ArrayList<TermHistory.Term>();
        for (int i = 0; i < records.size(); i++)
            if (i == 0 || termOf(records.get(i)) != termOf(records.get(i - 1)))
                terms.add(new TermHistory.Term(termOf(records.get(i)), i));
        return new TermHistory(0, records.size(), terms);
    }
}
