// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.consensus.KnownConfigurations;
import io.trijet.consensus.MemberSet;
import io.trijet.consensus.VotingConfiguration;
import io.trijet.replication.Membership;
import java.lang.foreign.MemorySegment;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/// The voting configuration of a shard (`raft`), as stored in a log record and exchanged between members.
///
/// `term` is that of the record, or 0 for the shard's initial configuration. `names` are the nodes at that time,
/// ordered by member number, with empty names for those that had left: nodes that numbered each other differently would
/// count the wrong votes. The list is empty while this member does not know the voters.
///
/// ```
///  in the log:                          voters (a set), next (a set), count 1, names …
///  on disk and to others, before that:  term 8, end 8
///  a set:                               4 for each 31 numbers, a bit for each; the highest bit says that more follow
/// ```
public record LoggedConfiguration(long term, VotingConfiguration voting, List<String> names)
        implements KnownConfigurations.Entry<LoggedConfiguration> {
    private static final int WORD_NUMBERS = Integer.SIZE - 1;
    private static final int MAX_WORDS = Math.ceilDiv(VotingConfiguration.MAX_NUMBERS, WORD_NUMBERS);

    /// The maximum encoded size.
    public static final int MAX_BYTES =
            2 * Long.BYTES + 2 * MAX_WORDS * Integer.BYTES + 1 + Voters.MAX_COUNT * (2 + Membership.MAX_NAME_BYTES);

    public LoggedConfiguration {
        names = List.copyOf(names);
    }

    @Override
    public boolean isNewerThan(LoggedConfiguration other) {
        if (!other.isKnown() || !isKnown()) return isKnown();
        return term == other.term ? voting.end() > other.voting.end() : term > other.term;
    }

    public boolean isKnown() {
        return !names.isEmpty();
    }

    /// Encodes this configuration as the payload of a log record.
    public MemorySegment payload() {
        return writePayload(new BigEndianWriter(MAX_BYTES)).written();
    }

    private BigEndianWriter writePayload(BigEndianWriter to) {
        write(voting.voters(), to);
        write(voting.next(), to);
        to.putByte(names.size());
        for (var name : names) to.putText(name);
        return to;
    }

    /// Decodes the payload of a record of `term` that ends at `end`.
    public static LoggedConfiguration ofRecord(long term, long end, MemorySegment payload)
            throws MalformedMemberMessageException {
        return read(term, end, new BigEndianReader(payload));
    }

    public void write(BigEndianWriter to) {
        writePayload(to.putLong(term).putLong(voting.end()));
    }

    public static LoggedConfiguration read(BigEndianReader from) throws MalformedMemberMessageException {
        return read(from.getNatural("term"), from.getNatural("end"), from);
    }

    private static LoggedConfiguration read(long term, long end, BigEndianReader from)
            throws MalformedMemberMessageException {
        var voters = readSet(from);
        var next = readSet(from);
        int count = from.getByte();
        if (count > Voters.MAX_COUNT) throw new MalformedMemberMessageException(count + " members");
        var names = new ArrayList<String>(count);
        for (int i = 0; i < count; i++) names.add(from.getText(Membership.MAX_NAME_BYTES));
        try {
            return new LoggedConfiguration(term, new VotingConfiguration(voters, next, end), names);
        } catch (IllegalArgumentException e) {
            throw new MalformedMemberMessageException(String.valueOf(e.getMessage()));
        }
    }

    private static void write(MemberSet set, BigEndianWriter to) {
        for (var left = set.bits(); left.signum() > 0; left = left.shiftRight(WORD_NUMBERS)) {
            int more = left.bitLength() > WORD_NUMBERS ? Integer.MIN_VALUE : 0;
            to.putInt((left.intValue() & Integer.MAX_VALUE) | more);
        }
    }

    private static MemberSet readSet(BigEndianReader from) throws MalformedMemberMessageException {
        var bits = BigInteger.ZERO;
        for (int i = 0; i < MAX_WORDS; i++) {
            int word = from.getInt();
            bits = bits.or(BigInteger.valueOf(word & Integer.MAX_VALUE).shiftLeft(i * WORD_NUMBERS));
            if (word >= 0) return MemberSet.ofBits(bits);
        }
        throw new MalformedMemberMessageException("a set of more than " + MAX_WORDS * WORD_NUMBERS + " numbers");
    }
}
