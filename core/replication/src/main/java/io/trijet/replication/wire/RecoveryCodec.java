// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.consensus.LogEnd;
import io.trijet.consensus.RecoveryRule;
import java.util.List;
import java.util.stream.IntStream;

/// Encodes and decodes the messages of forced recovery, which follow the header of `MemberCodec`.
///
/// ```
/// 31 generation  see `GenerationState`
/// 32 ask standing  -
/// 33 standing    last term 8, last position 8, committed 8, voters (`LoggedConfiguration`),
///                whole 1, counts 1, leader 1 (255: none), needs two zones 1
/// ```
final class RecoveryCodec {
    static final int GENERATION = 31, ASK_STANDING = 32, STANDING = 33;

    private static final int NOBODY = 255;

    private RecoveryCodec() {}

    static int kindOf(MemberMessage.Recovery message) {
        return switch (message) {
            case MemberMessage.GenerationReport _ -> GENERATION;
            case MemberMessage.SurveyRequest _ -> ASK_STANDING;
            case MemberMessage.SurveyResponse _ -> STANDING;
        };
    }

    static void encode(BigEndianWriter to, MemberMessage.Recovery message) {
        switch (message) {
            case MemberMessage.GenerationReport report -> report.state().write(to);
            case MemberMessage.SurveyRequest _ -> {}
            case MemberMessage.SurveyResponse(long _, long _, var of) -> {
                to.putLong(of.last().term()).putLong(of.last().position()).putLong(of.committed());
                new LoggedConfiguration(0, of.voters(), List.of()).write(to);
                to.putByte(of.isWhole() ? 1 : 0).putByte(of.counts() ? 1 : 0);
                to.putByte(of.leader().orElse(NOBODY)).putByte(of.needsTwoZones() ? 1 : 0);
            }
        }
    }

    static MemberMessage.Recovery decode(MemberCodec.Header header, BigEndianReader from)
            throws MalformedMemberMessageException {
        if (header.kind() == GENERATION)
            return new MemberMessage.GenerationReport(header.term(), GenerationState.read(from));
        if (header.kind() == ASK_STANDING) return new MemberMessage.SurveyRequest(header.term(), header.link());
        var survivor = new RecoveryRule.Survivor(
                header.sender(),
                new LogEnd(from.getNatural("last term"), from.getNatural("last position")),
                from.getNatural("committed"),
                LoggedConfiguration.read(from).voting(),
                from.getFlag("whole"),
                from.getFlag("counts"),
                IntStream.of(from.getByte()).filter(leader -> leader != NOBODY).findFirst(),
                from.getFlag("needs two zones"));
        return new MemberMessage.SurveyResponse(header.term(), header.link(), survivor);
    }
}
