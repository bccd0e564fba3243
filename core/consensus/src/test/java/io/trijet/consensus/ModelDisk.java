// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.List;

/// Everything durable of a model member, as a copy. The components are explained in `ModelMember`.
record ModelDisk(
        HardState hardState,
        List<Long> log,
        int start,
        boolean listsStartTerm,
        long safeMark,
        int awaitedState,
        KnownConfigurations<ModelConfiguration> configurations,
        boolean isStranger) {
    static ModelDisk of(ModelMember member) {
        return new ModelDisk(
                member.hardState,
                List.copyOf(member.log.subList(0, member.persisted)),
                member.start,
                member.listsStartTerm,
                Math.min(member.safeMark, member.persisted),
                member.awaitedState,
                member.configurations,
                member.isStranger);
    }

    /// Replaces the disk of a member, which must then be started.
    void restoreTo(ModelMember member) {
        member.hardState = hardState;
        member.log.clear();
        member.log.addAll(log);
        member.persisted = log.size();
        member.start = start;
        member.listsStartTerm = listsStartTerm;
        member.safeMark = safeMark;
        member.awaitedState = awaitedState;
        member.configurations = configurations;
        member.isStranger = isStranger;
    }

    /// Mixes the components into `hash` one by one, because the hash codes of records with small numbers collide.
    long fingerprint(long hash) {
        long mixed = hash;
        for (var part : List.of(hardState, log, start, listsStartTerm, safeMark, awaitedState, isStranger))
            mixed = Fingerprint.mix(mixed + 1, part.hashCode());
        return Fingerprint.mix(
                Fingerprint.mix(mixed, configurations.settled().hashCode()),
                configurations.latest().hashCode());
    }
}
