// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import io.trijet.consensus.Situation.Action;
import io.trijet.consensus.Situation.Milestone;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// What can happen to the disk of one explored member: it loses its checkpoints, is replaced by an empty one and may
/// return, or is restored from a copy. A leader can admit a disk that does not count.
///
/// `RollbackRule` decides whether a restored copy counts, from the member's last report. A copy that has forgotten
/// something that no report shows cannot be detected (docs/decisions/0039), and is not explored.
final class ModelDiskFaults {
    /// A disk that can take the place of the current one, and what has happened to the member since it was set aside.
    private record Spare(ModelDisk disk, boolean isRemoved, boolean hasRestarted, boolean isSuperseded) {}

    /// The record that admits the member's disk.
    private record Admission(int leader, long term, int end) {}

    private final int maxFaults;
    private final List<ModelMember> shard;
    private final ModelMember member;
    private final Set<Milestone> reached;
    private int faultCount;
    private Optional<Spare> spare = Optional.empty();
    private Optional<Admission> admission = Optional.empty();

    /// The faults strike the last member of the shard.
    ModelDiskFaults(int maxFaults, List<ModelMember> shard, Set<Milestone> reached) {
        this.maxFaults = maxFaults;
        this.shard = shard;
        this.member = shard.getLast();
        this.reached = reached;
    }

    void addFaults(List<Action> actions) {
        if (faultCount == maxFaults) return;
        actions.add(new Action.Wipe(member.number));
        if (member.start > 0 && member.awaitedState == 0) actions.add(new Action.LoseState(member.number));
        if (spare.isEmpty()) actions.add(new Action.Copy(member.number));
        else if (isExplored(spare.get())) actions.add(new Action.Restore(member.number));
    }

    private boolean isExplored(Spare copy) {
        var now = ModelDisk.of(member);
        var then = copy.disk();
        boolean forgetsNothing =
                then.hardState().equals(now.hardState()) && then.log().equals(now.log());
        boolean isReported = copy.hasRestarted()
                || then.hardState().term() < now.hardState().term()
                || then.log().size() < now.safeMark();
        return copy.isRemoved() || forgetsNothing || isReported;
    }

    /// Adds the admission of a disk that has the leader's whole log, once the leader has committed a record of its
    /// term.
    void addAdmission(List<Action> actions, ModelMember leader) {
        long term = leader.core().term();
        boolean isOpen = leader.safeMark > 0 && ModelMember.termOf(leader.log.get((int) leader.safeMark - 1)) == term;
        boolean hasAll = member.core().term() == term && member.log.equals(leader.log);
        if (member.isStranger && admission.isEmpty() && isOpen && hasAll) actions.add(new Action.Admit(leader.number));
    }

    void admit(ModelMember leader) {
        leader.append();
        admission = Optional.of(new Admission(leader.number, leader.core().term(), leader.log.size()));
    }

    /// Lets the disk count once its admission is committed, and drops an admission whose leader has stepped down.
    void completeAdmission() {
        if (admission.isEmpty()) return;
        var leader = shard.get(admission.get().leader());
        boolean leads =
                leader.leads() && leader.core().term() == admission.get().term();
        if (leads && leader.safeMark < admission.get().end()) return;
        admission = Optional.empty();
        if (!leads) return;
        reached.add(Milestone.DISK_ADMITTED);
        spare = spare.map(old -> new Spare(old.disk(), old.isRemoved(), old.hasRestarted(), old.isRemoved()));
        member.isStranger = false;
        member.step(new Event.Eligible(member.counts()));
    }

    void copy() {
        spare = Optional.of(new Spare(ModelDisk.of(member), false, false, false));
    }

    void loseState() {
        member.awaitedState = ModelMember.STATE_LOST;
        spare = spare.map(old -> new Spare(old.disk(), old.isRemoved(), true, old.isSuperseded()));
        restart();
    }

    void wipe() {
        spare = Optional.of(new Spare(ModelDisk.of(member), true, true, false));
        member.wipe();
        restart();
    }

    void restore() {
        var copy = spare.orElseThrow();
        spare = Optional.empty();
        boolean isRejected = copy.isRemoved() ? copy.isSuperseded() : member.isStranger || isOlder(copy);
        reached.add(
                copy.isRemoved()
                        ? Milestone.DISK_RETURNED
                        : isRejected ? Milestone.OLDER_COPY : Milestone.CURRENT_COPY);
        copy.disk().restoreTo(member);
        member.isStranger |= isRejected;
        restart();
    }

    private boolean isOlder(Spare copy) {
        var own = new RollbackRule.Reached(
                copy.disk().hardState().term(), copy.disk().log().size());
        var reported = new RollbackRule.Reached(
                member.hardState.term(), ModelDisk.of(member).safeMark());
        return RollbackRule.isOlderCopy(own, reported, !copy.hasRestarted(), true);
    }

    private void restart() {
        faultCount++;
        admission = Optional.empty();
        member.start();
    }

    long fingerprint() {
        long hash = Fingerprint.mix(faultCount, admission.hashCode());
        if (spare.isEmpty()) return hash;
        var held = spare.get();
        hash = Fingerprint.mix(hash, Objects.hash(held.isRemoved(), held.hasRestarted(), held.isSuperseded()));
        return held.disk().fingerprint(hash);
    }
}
