// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// The voting members: one set, or two during a membership change (joint consensus: Raft 6, Ongaro's thesis 4.3). Pure;
/// queries allocate nothing.
///
/// During a change `next` is the new set, and elections, commits and reads need a majority of both; otherwise `next`
/// equals `voters`. `end` is the end position of the configuration's record, or 0 for a shard's initial configuration.
///
/// A configuration takes effect as soon as its record is in a member's log, safe or not, and applies until that record
/// is truncated. A configuration known to be committed also applies on members that have not received its record yet.
public record VotingConfiguration(MemberSet voters, MemberSet next, long end) {
    /// The maximum size of a voter set.
    public static final int MAX_VOTERS = 9;
    /// The exclusive upper bound of member numbers.
    public static final int MAX_NUMBERS = 128;

    public VotingConfiguration {
        check(voters);
        check(next);
        if (end < 0) throw new IllegalArgumentException("a record cannot end at " + end);
    }

    private static void check(MemberSet set) {
        int count = set.size();
        if (count < 1 || count > MAX_VOTERS)
            throw new IllegalArgumentException("a broker name must have 1 to " + MAX_VOTERS + " voters, was " + count);
        if (set.at(count - 1) >= MAX_NUMBERS)
            throw new IllegalArgumentException("member numbers must be below " + MAX_NUMBERS + ", were " + set);
    }

    /// Returns the initial configuration of a shard whose voters are members 0 to `count` - 1.
    public static VotingConfiguration ofFirst(int count) {
        return of(MemberSet.first(count), 0);
    }

    public static VotingConfiguration of(MemberSet voters, long end) {
        return new VotingConfiguration(voters, voters, end);
    }

    public boolean isJoint() {
        return !voters.equals(next);
    }

    public VotingConfiguration endingAt(long position) {
        return new VotingConfiguration(voters, next, position);
    }

    /// Returns the union of the current and the next voters.
    public MemberSet all() {
        return voters.with(next);
    }

    public boolean contains(int member) {
        return voters.contains(member) || next.contains(member);
    }

    /// Returns the next step of a joint-consensus change to the target voters, `wanted`. A joint configuration is
    /// followed by its new set, or by its old set if the change was cancelled. Returns this configuration if no
    /// change is needed.
    VotingConfiguration towards(MemberSet wanted) {
        if (isJoint()) return of(wanted.equals(voters) ? voters : next, 0);
        return wanted.equals(voters) ? this : new VotingConfiguration(voters, wanted, 0);
    }

    boolean isMajority(MemberSet granted) {
        return Quorum.isMajority(granted, voters) && (!isJoint() || Quorum.isMajority(granted, next));
    }

    /// Returns the highest value that a majority has reached; `Long.MIN_VALUE` if the members in `counting` are not
    /// a majority.
    long reached(long[] values, MemberSet counting) {
        long old = Quorum.reached(values, counting, voters);
        return isJoint() ? Math.min(old, Quorum.reached(values, counting, next)) : old;
    }
}
