// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

/// The bugs that can be demonstrated. The texts are written for newcomers.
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

    /// The texts that explain a bug to a learner: an introductory question, a configuration with the bug (`naive`)
    /// and one without it (`fixed`), why the fix works, the relevant classes (`code`), and further reading
    /// (`paper`).
    public record Lesson(
            String title, String question, String naive, String fixed, String why, String code, String paper) {}

    /// Returns the bug with the given number. Numbers start at 1, as in level 14 of the lab's replication
    /// exercises.
    public static Bug of(int number) {
        for (var bug : values()) if (bug.number == number) return bug;
        throw new IllegalArgumentException("the bug number must be 1 to " + values().length + ", was " + number);
    }

    public int number() {
        return number;
    }

    public Lesson lesson() {
        return switch (this) {
            case SINGLE_POINT_OF_FAILURE ->
                new Lesson(
                        "single point of failure",
                        "A single node has accepted messages. It fails and loses its disk."
                                + " Can producers still send, and which messages remain?",
                        "one node",
                        "three nodes that elect their leader",
                        "A message is acknowledged only once a majority has it on disk, so any one machine may fail.",
                        "consensus: Quorum, Leader; replication: RaftReplication",
                        "Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm, section 5");
            case LOST_BEFORE_THE_FLUSH ->
                new Lesson(
                        "acknowledged from the page cache",
                        "A node returns SEND_OK, and half a second later the"
                                + " power fails. Do the acknowledged messages survive?",
                        "one node, flush=async: it acknowledges before fsync",
                        "one node, flush=sync: it acknowledges after fsync",
                        "The acknowledgement waits for an fsync, which many sends share (group commit).",
                        "storage: CommitLog, FsyncRounds",
                        "Pillai et al.: All File Systems Are Not Created Equal (OSDI 2014)");
            case NO_FAILURE_DETECTION ->
                new Lesson(
                        "no failure detection",
                        "The leader hangs for ten seconds: its connections stay open,"
                                + " but it does not respond. What do producers see?",
                        "master and slaves, mode sync: a hung master is not replaced",
                        "three broker names, elected leaders, and a watchdog",
                        "The other nodes miss its heartbeats and elect a new leader;"
                                + " the watchdog turns the hang into a crash, which clients notice.",
                        "replication: FailureDetector; watchdog: Watchdog",
                        "Huang et al.: Gray Failure, the Achilles' Heel of Cloud-Scale Systems (HotOS 2017)");
            case NO_AUTOMATIC_SWITCH ->
                new Lesson(
                        "manual failover",
                        "The master crashes while producers are sending."
                                + " How long until they can send again if no operator is awake?",
                        "master and slaves, mode sync: an operator promotes one",
                        "three nodes that elect their leader",
                        "A majority elects a leader that has every committed message.",
                        "consensus: VoteHandler, VoteRule; broker: ShardReplica",
                        "Ongaro: Consensus, Bridging Theory and Practice, chapters 3 and 9");
            case SPLIT_BRAIN ->
                new Lesson(
                        "two masters",
                        "The leader is partitioned from the other nodes, but clients reach both sides."
                                + " The operator promotes another node. Which side accepts writes?",
                        "master and slaves, mode async: both sides acknowledge",
                        "three nodes that elect their leader",
                        "Nothing is acknowledged without a majority, so at most one side accepts writes.",
                        "consensus: Quorum, Leader; broker: AdmissionControl",
                        "Gilbert, Lynch: Brewer's Conjecture (2002)");
        };
    }
}
