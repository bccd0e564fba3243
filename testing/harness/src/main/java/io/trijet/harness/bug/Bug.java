// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

/// The mistakes that can be shown. The texts are for people who see it for the first time.
public enum Bug {
    SINGLE_POINT_OF_FAILURE(1),
    LOST_BEFORE_THE_FLUSH(2),
    NO_FAILURE_DETECTION(3),
    NO_AUTOMATIC_SWITCH(4),
    SPLIT_BRAIN(5);

    private final int number;

    Bug(int number) {
        this.number = number;
    }

    /// Texts about a bug. `question`: what to think about first; `naive` and `fixed`: the setting
    /// in which it happens, and the one in which it does not; `why`: what makes the difference;
    /// `code`: where that is in this program, modules and their classes; `paper`: where to read more.
    public record Lesson(
            String title, String question, String naive, String fixed, String why, String code, String paper) {}

    /// From 1, as level 14 numbers them.
    public static Bug of(int number) {
        for (var bug : values()) if (bug.number == number) return bug;
        throw new IllegalArgumentException("there are bugs 1 to " + values().length + ", not " + number);
    }

    public int number() {
        return number;
    }

    public Lesson lesson() {
        return switch (this) {
            case SINGLE_POINT_OF_FAILURE ->
                new Lesson(
                        "one copy on one machine",
                        "A single node has taken messages. It dies, and its disk with it. Who can still send, and what is left?",
                        "one node",
                        "three nodes that elect their leader",
                        "A message counts only once a majority has it on disk: any one machine may vanish.",
                        "consensus: Quorum, Leader; replication: RaftReplication",
                        "Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm, section 5");
            case LOST_BEFORE_THE_FLUSH ->
                new Lesson(
                        "acknowledged from the page cache",
                        "A node answers SEND_OK, and half a second later the power fails. Is what it acknowledged still there?",
                        "one node, flush=async: it answers before the disk has it",
                        "one node, flush=sync: it answers after fsync",
                        "The answer waits for fsync, which many sends share (group commit).",
                        "storage: CommitLog, PersistRounds",
                        "Pillai et al.: All File Systems Are Not Created Equal (OSDI 2014)");
            case NO_FAILURE_DETECTION ->
                new Lesson(
                        "no failure detection",
                        "The leader hangs for ten seconds: its connections stay open, nothing answers. What do producers see?",
                        "master and slaves, mode sync: nobody replaces a hung master",
                        "three groups, elected leaders, and a watchdog",
                        "The others miss its heartbeats and elect another; the watchdog turns the hang into a death, which clients notice.",
                        "replication: FailureDetector; watchdog: Watchdog",
                        "Huang et al.: Gray Failure, the Achilles' Heel of Cloud-Scale Systems (HotOS 2017)");
            case NO_AUTOMATIC_SWITCH ->
                new Lesson(
                        "manual failover",
                        "The master dies while producers send. How long until they can send again, if nobody is awake?",
                        "master and slaves, mode sync: an operator promotes one",
                        "three nodes that elect their leader",
                        "A majority elects a leader that has every committed message.",
                        "consensus: VoteHandler, VoteRule; broker: ShardReplica",
                        "Ongaro: Consensus, Bridging Theory and Practice, chapters 3 and 9");
            case SPLIT_BRAIN ->
                new Lesson(
                        "two masters",
                        "The leader is cut off from the others, but clients reach both sides. The operator promotes another. Who may write?",
                        "master and slaves, mode async: both sides acknowledge",
                        "three nodes that elect their leader",
                        "Without a majority nothing is acknowledged, so of two sides at most one writes.",
                        "consensus: Quorum, Leader; broker: AdmissionControl",
                        "Gilbert, Lynch: Brewer's Conjecture (2002)");
        };
    }
}
