// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A breadth-first search of the situations that can follow a beginning, until there is nothing new or enough was seen.
/// A violation names the actions that lead to it.
final class Exploration {
    /// State reached from the state `before` by an action. States are replayed, since a core is not copied.
    private record Node(int before, Situation.Action action) {}

    private final List<Situation.Action> beginning;
    private final Situation.Bounds bounds;
    private final List<Node> nodes = new ArrayList<>();
    private final HashSet<Long> seen = new HashSet<>();
    final Set<Situation.Milestone> reached = EnumSet.noneOf(Situation.Milestone.class);
    long transitions;
    int committedMost;
    int changesMost;
    /// Whether every state within the bounds was explored.
    boolean isComplete;

    private Exploration(List<Situation.Action> beginning, Situation.Bounds bounds) {
        this.beginning = beginning;
        this.bounds = bounds;
    }

    static Exploration of(List<Situation.Action> beginning, Situation.Bounds bounds, int maxStates) {
        var exploration = new Exploration(beginning, bounds);
        exploration.run(maxStates);
        return exploration;
    }

    private void run(int maxStates) {
        nodes.add(new Node(-1, new Situation.Action.Crash(-1)));
        var first = replay(beginning);
        first.check();
        seen.add(first.fingerprint());
        int levelEnd = 1;
        int depth = 0;
        int explored = 0;
        while (explored < nodes.size() && nodes.size() < maxStates) {
            if (explored == levelEnd) {
                depth++;
                levelEnd = nodes.size();
            }
            expand(explored);
            explored++;
        }
        isComplete = explored == nodes.size();
        System.out.printf(
                "%s %s: %,d states, %,d transitions, %s, up to %d records committed%n",
                beginning,
                bounds,
                nodes.size(),
                transitions,
                isComplete ? "all there are" : "complete to depth " + depth,
                committedMost);
    }

    private void expand(int node) {
        var path = path(node);
        for (var action : replay(path).actions()) {
            var situation = replay(path);
            try {
                situation.perform(action);
                situation.check();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e.getMessage() + ", after " + path + " " + action, e);
            }
            transitions++;
            committedMost = Math.max(committedMost, situation.committed().orElse(0));
            changesMost = Math.max(changesMost, situation.committedChanges());
            reached.addAll(situation.reached);
            if (seen.add(situation.fingerprint())) nodes.add(new Node(node, action));
        }
    }

    private Situation replay(List<Situation.Action> path) {
        var situation = new Situation(bounds);
        path.forEach(situation::perform);
        return situation;
    }

    private List<Situation.Action> path(int node) {
        var path = new ArrayList<Situation.Action>();
        for (int at = node; nodes.get(at).before() >= 0; at = nodes.get(at).before())
            path.add(nodes.get(at).action());
        path.addAll(beginning.reversed());
        return path.reversed();
    }
}
