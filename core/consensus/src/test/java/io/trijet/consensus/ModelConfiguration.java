// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.Optional;

/// A voting configuration in a model log, with the term of its record.
record ModelConfiguration(long term, VotingConfiguration voting)
        implements KnownConfigurations.Entry<ModelConfiguration> {
    // Where the two sets of voters lie in a record, above its term.
    static final int VOTERS = 40, NEXT = 52;

    /// Decodes the record that ends at `end`; empty if it does not change the voters.
    static Optional<ModelConfiguration> of(long record, int end) {
        if (record >>> VOTERS == 0) return Optional.empty();
        var voting = new VotingConfiguration(
                MemberSet.ofBits(record >>> VOTERS & 0xFFF), MemberSet.ofBits(record >>> NEXT), end);
        return Optional.of(new ModelConfiguration(ModelMember.termOf(record), voting));
    }

    long encoded() {
        return term
                | voting.voters().bits().longValueExact() << VOTERS
                | voting.next().bits().longValueExact() << NEXT;
    }

    @Override
    public boolean isNewerThan(ModelConfiguration other) {
        return term == other.term ? voting.end() > other.voting.end() : term > other.term;
    }
}
