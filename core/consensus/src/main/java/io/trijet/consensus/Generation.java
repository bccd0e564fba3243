// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/// The history of a shard's forced recoveries, oldest first. Pure.
///
/// Each recovery begins a generation, whose terms are higher than those of all earlier generations. Raft's guarantees
/// hold within a generation; from an earlier one, only what was in the founder's log survives. Members of different
/// generations exchange nothing but their generations.
public record Generation(List<Founding> foundings) {
    /// The generation of a shard that has had no forced recovery.
    public static final Generation FIRST = new Generation(List.of());

    /// The number of Raft terms reserved for each generation (the period between forced recoveries). Generation `n`
    /// starts at term `n * TERMS`, plus an offset that depends on the recovering member. Independent recoveries on
    /// different members therefore use different terms.
    public static final long TERMS = 1_000_000_000;

    private static final long TERMS_PER_FOUNDER = 1_000_000;

    /// The maximum number of forced recoveries that are remembered. A member that has missed this many is treated
    /// as having a conflicting history.
    public static final int MAX_FOUNDINGS = 64;

    /// One forced recovery, in which a single member, `founder`, continued with its own log. `fork` is the point
    /// beyond which older logs no longer match that log. `id` is random, and tells independent recoveries apart.
    public record Founding(long firstTerm, long id, int founder, LogEnd fork) {
        public Founding {
            if (firstTerm <= fork.term() || firstTerm < TERMS)
                throw new IllegalArgumentException(
                        "a generation cannot begin with term " + firstTerm + " after " + fork);
            if (founder < 0 || founder >= VotingConfiguration.MAX_NUMBERS)
                throw new IllegalArgumentException("invalid member number: " + founder);
        }
    }

    /// How another history of forced recoveries relates to this one.
    public enum Relation {
        SAME,
        ANCESTOR,
        DESCENDANT,
        /// The histories conflict: each has a forced recovery that the other lacks. Only an operator can decide
        /// which log to keep.
        RIVAL
    }

    public Generation {
        foundings = List.copyOf(foundings);
        if (foundings.size() > MAX_FOUNDINGS) throw new IllegalArgumentException(foundings.size() + " foundings");
    }

    public boolean isFirst() {
        return foundings.isEmpty();
    }

    /// Returns the first term after the latest forced recovery. It has no leader: the recovering member is elected
    /// in the next term.
    public long firstTerm() {
        return isFirst() ? 0 : foundings.getLast().firstTerm;
    }

    public long number() {
        return firstTerm() / TERMS;
    }

    public long id() {
        return isFirst() ? 0 : foundings.getLast().id;
    }

    /// Returns the voting configuration right after the latest forced recovery, in which the recovering member is
    /// the only voter.
    public VotingConfiguration founders() {
        return VotingConfiguration.of(MemberSet.of(foundings.getLast().founder), 0);
    }

    /// Returns this history with one more forced recovery. `founder` is the recovering member, `term` its current
    /// term, and `end` the durable end of its log. The result also includes the conflicting histories in `rivals`,
    /// so that their members accept it and discard their own logs.
    public Generation next(long term, long id, int founder, LogEnd end, Collection<Generation> rivals) {
        var all = new LinkedHashSet<>(foundings);
        rivals.forEach(rival -> all.addAll(rival.foundings));
        var longer = new ArrayList<>(all);
        longer.sort(Comparator.comparingLong(Founding::firstTerm));
        var fork = end;
        for (var founding : longer) {
            boolean isCommon = foundings.contains(founding)
                    && rivals.stream().allMatch(rival -> rival.foundings.contains(founding));
            if (!isCommon && founding.fork.position() < fork.position()) fork = founding.fork;
        }
        long highest = longer.isEmpty() ? term : Math.max(term, longer.getLast().firstTerm);
        longer.add(new Founding((highest / TERMS + 1) * TERMS + founder * TERMS_PER_FOUNDER, id, founder, fork));
        return new Generation(longer.subList(Math.max(0, longer.size() - MAX_FOUNDINGS), longer.size()));
    }

    /// Returns the position from which the latest forced recovery may have replaced records that were already
    /// served.
    public long fork() {
        return foundings.getLast().fork.position();
    }

    /// Returns whether another member's history of forced recoveries equals, precedes, extends or conflicts with
    /// this one. `term` is this member's current term.
    public Relation relationOf(Generation other, long term) {
        if (other.id() == id() && other.firstTerm() == firstTerm()) return Relation.SAME;
        if (descendsFrom(other)) return Relation.ANCESTOR;
        return other.descendsFrom(this) && other.firstTerm() > term ? Relation.DESCENDANT : Relation.RIVAL;
    }

    private boolean descendsFrom(Generation other) {
        return other.isFirst() ? !isFirst() : foundings.contains(other.foundings.getLast());
    }

    /// Returns the lowest position from which a recovery after `term` has rewritten the log; `Long.MAX_VALUE` if
    /// there was no such recovery.
    public long forkAfter(long term) {
        return after(term).mapToLong(founding -> founding.fork.position()).min().orElse(Long.MAX_VALUE);
    }

    /// Compares a log from before the latest forced recovery with the recovered log. Returns the position up to
    /// which they certainly match, or the log's start if that is unknown.
    public long sharedWith(TermHistory log, long lastTerm, long committed) {
        assert lastTerm < firstTerm()
                : "the log has term " + lastTerm + " of the generation that starts at " + firstTerm();
        long shared = log.end();
        for (var founding : after(lastTerm).toList()) {
            var fork = founding.fork;
            // This recovery forked from an intermediate generation, whose own fork applies instead.
            if (fork.term() / TERMS > lastTerm / TERMS) continue;
            var theirs = new TermHistory(0, fork.position(), List.of(new TermHistory.Term(fork.term(), 0)));
            // A log that ends in a later term contains everything that was committed before that term.
            shared = Math.min(
                    shared,
                    fork.term() > lastTerm ? committed : log.commonWith(theirs).orElse(log.start()));
        }
        return shared;
    }

    private Stream<Founding> after(long term) {
        return foundings.stream().filter(founding -> founding.firstTerm > term);
    }
}
