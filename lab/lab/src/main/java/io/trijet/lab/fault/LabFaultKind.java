// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.fault;

import io.trijet.lab.http.LabProblem;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Kinds of faults that the lab can inject, in words for people, and what has to be said of it besides the node.
/// `chaos` has more (`FaultKind`); both do the same ones with `harness.relay` and `harness.machine`.
enum LabFaultKind {
    PAUSE(Place.PROCESS, "Pause: SIGSTOP, until it is healed", "the node that hangs"),
    KILL(Place.PROCESS, "Kill: SIGKILL, until it is healed", "the node that dies"),
    WIPE(Place.DISK, "Wipe: killed, its disk emptied, and started again", "the node that loses its data"),
    CUT(
            Place.NETWORK,
            "Cut one direction: what a node says to a peer is held back, and comes late when healed",
            "the sending node",
            Parameter.PEER,
            Parameter.NONE),
    ISOLATE(
            Place.NETWORK,
            "Isolate: a node neither reaches the other members nor hears them; clients still reach it",
            "the node that is cut off"),
    DELAY(
            Place.NETWORK,
            "Delay: what a node says is held for a while, piece by piece of at most 64 KiB",
            "the sending node",
            Parameter.ANY_PEER,
            Parameter.MILLIS),
    LOSS(
            Place.NETWORK,
            "Loss: TCP loses nothing, so at this share of pieces (of at most 64 KiB) the connection breaks",
            "the sending node",
            Parameter.ANY_PEER,
            Parameter.PERCENT),
    SLOW_DISK(
            Place.DISK,
            "Slow disk: each fsync of a node takes longer, by strace, which slows the whole node a little",
            "the node with the slow disk",
            Parameter.NONE,
            Parameter.MILLIS),
    FULL_DISK(
            Place.DISK,
            "Full disk: the node restarts on a small file system, which is filled; and restarts again when it is healed",
            "the node with the full disk");

    private final Place place;
    private final String title;
    private final String node;
    private final Parameter peer;
    private final Parameter number;

    /// Place of a fault, in the order in which faults are healed: who is started finds its peers,
    /// and a disk is mended by a restart.
    enum Place {
        NETWORK,
        PROCESS,
        DISK
    }

    private enum Parameter {
        NONE("", ""),
        PEER("peer", "the receiving node"),
        ANY_PEER("peer", "the receiving node; default: all others"),
        MILLIS("millis", "1 to " + FaultWish.LONGEST_MILLIS),
        PERCENT("percent", "1 to 100");

        private final String field;
        private final String meaning;

        Parameter(String field, String meaning) {
            this.field = field;
            this.meaning = meaning;
        }
    }

    LabFaultKind(Place place, String title, String node) {
        this(place, title, node, Parameter.NONE, Parameter.NONE);
    }

    LabFaultKind(Place place, String title, String node, Parameter peer, Parameter number) {
        this.place = place;
        this.title = title;
        this.node = node;
        this.peer = peer;
        this.number = number;
    }

    Place place() {
        return place;
    }

    String title() {
        return title;
    }

    /// What it takes: each name, and what it is.
    Map<String, String> parameters() {
        var taken = new TreeMap<>(Map.of("node", node));
        for (var other : List.of(peer, number)) if (other != Parameter.NONE) taken.put(other.field, other.meaning);
        return taken;
    }

    static LabFaultKind parse(String word) {
        var words = Arrays.stream(values()).map(LabFaultKind::toString).toList();
        if (words.contains(word)) return values()[words.indexOf(word)];
        throw LabProblem.badParameter("kind '" + word + "' is unknown", "kind is one of " + String.join(", ", words));
    }

    /// As it stands in the JSON.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
