// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/// Decides whether forced recovery of a shard is allowed, which member performs it, and whether it may lose committed
/// records. Pure.
public final class RecoveryRule {
    private RecoveryRule() {}

    /// The state of a member that has responded.
    ///
    /// - `isWhole`: its log is not damaged, and it has the state that belongs to it.
    /// - `counts`: in addition, it has lost no vote or acknowledged record.
    /// - `leader`: see `Consensus.workingLeader`.
    /// - `needsTwoZones`: it and, as far as it knows, all other nodes require two zones for a commit.
    public record Survivor(
            int member,
            LogEnd last,
            long committed,
            VotingConfiguration voters,
            boolean isWhole,
            boolean counts,
            OptionalInt leader,
            boolean needsTwoZones) {}

    public sealed interface Verdict {
        /// There is a leader, or a majority that can elect one.
        record Needless() implements Verdict {}

        /// No survivor has a usable log.
        record NoLog() implements Verdict {}

        /// A forced recovery is possible. `founder` is the surviving member with the most complete log, and
        /// `mayLose` is true if that log may lack committed records. This assumes that no operator has relaxed
        /// a requirement to commit in two zones; see `reliesOnZones`.
        record Possible(int founder, boolean mayLose) implements Verdict {}
    }

    private static final Comparator<Survivor> BY_LOG = Comparator.comparing(Survivor::last)
            .thenComparing(Survivor::counts)
            .thenComparing(Survivor::member, Comparator.reverseOrder());

    /// Decides whether the survivors need a forced recovery, and which of them performs it. `zoneOf` maps a member
    /// number to its zone, or to an empty string if that is unknown.
    public static Verdict decide(List<Survivor> survivors, IntFunction<String> zoneOf) {
        if (hasWorkingLeader(survivors)) return new Verdict.Needless();
        var counting = survivors.stream().filter(Survivor::counts).toList();
        var holders = MemberSet.of(counting.stream().mapToInt(Survivor::member));
        var voters = counting.stream().max(BY_LOG).map(Survivor::voters);
        if (voters.isPresent() && voters.get().isMajority(holders)) return new Verdict.Needless();
        var founder = founder(survivors);
        if (founder.isEmpty()) return new Verdict.NoLog();
        boolean hasAll = voters.isPresent()
                && isSettled(voters.get(), counting)
                && founder.get().counts
                && isInEveryQuorum(founder.get().member, counting, voters.get().voters(), zoneOf);
        return new Verdict.Possible(founder.get().member, !hasAll);
    }

    /// Returns true if a recovery is lossless only because commits require two zones. That is the case if the other
    /// voters form a majority without the recovering member, `founder`. If an operator has relaxed the requirement
    /// meanwhile, they may have committed records that no survivor knows of.
    public static boolean reliesOnZones(Survivor founder) {
        var voters = founder.voters.voters();
        return Quorum.isMajority(voters.filter(voter -> voter != founder.member), voters);
    }

    /// Returns true if the survivors report a working leader. If the leader itself responds, only its own report
    /// counts: followers may receive its messages although it has no majority.
    private static boolean hasWorkingLeader(List<Survivor> survivors) {
        var responding = MemberSet.of(survivors.stream().mapToInt(Survivor::member));
        return survivors.stream()
                .anyMatch(survivor -> survivor.leader.stream()
                        .anyMatch(leader -> leader == survivor.member || !responding.contains(leader)));
    }

    /// Returns the verdict for the case that two forced recoveries conflict, and an operator has chosen to keep the
    /// survivors' log and discard the other.
    public static Verdict overRival(List<Survivor> survivors) {
        return founder(survivors)
                .<Verdict>map(founder -> new Verdict.Possible(founder.member, true))
                .orElse(new Verdict.NoLog());
    }

    private static Optional<Survivor> founder(List<Survivor> survivors) {
        return survivors.stream()
                .filter(survivor -> survivor.isWhole && survivor.last.position() > 0)
                .max(BY_LOG);
    }

    /// Returns true if `voters` is committed and not joint. During a membership change, a different set of members
    /// may have committed records.
    private static boolean isSettled(VotingConfiguration voters, List<Survivor> counting) {
        return !voters.isJoint()
                && counting.stream()
                        .anyMatch(survivor -> survivor.voters.equals(voters) && survivor.committed >= voters.end());
    }

    /// Returns true if no record can be committed without the recovering member, `founder`. Even the other
    /// survivors might help to commit one, because they can still reconnect to the old leader.
    private static boolean isInEveryQuorum(
            int founder, List<Survivor> counting, MemberSet voters, IntFunction<String> zoneOf) {
        var missing = voters.filter(voter -> voter != founder);
        if (!Quorum.isMajority(missing, voters)) return true;
        var missingZones = zones(missing, zoneOf);
        var allZones = zones(voters, zoneOf);
        return counting.stream().allMatch(Survivor::needsTwoZones)
                && missingZones.size() == 1
                && allZones.size() > 1
                && !allZones.contains("");
    }

    private static Set<String> zones(MemberSet members, IntFunction<String> zoneOf) {
        return members.stream().mapToObj(zoneOf).collect(Collectors.toSet());
    }
}
