// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.NodeAccount;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.api.answer.NodeAccount.ReplicaAccount;
import io.trijet.protocol.text.TextTable;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The status of the cluster, assembled from each node's report on itself. Immutable; as JSON it is the output of
/// `trijet status -o json`. `unasked` are members whose HTTP address is unknown.
record ClusterStatus(
        String mode,
        List<Node> nodes,
        List<Group> groups,
        boolean healthy,
        List<String> damage,
        List<String> troubles,
        int featureLevel,
        boolean upgradeFinished,
        FailureTolerance tolerance,
        ZoneTolerance zones,
        List<String> unasked) {
    /// The role of a node in a broker name that other nodes keep.
    private static final String NO_REPLICA = "none";

    /// One node. `process` is what the lab says of its process, or whether it answered; `http` is a URL.
    record Node(String node, String process, String http) {}

    /// One group, in the words of the account to believe: the leader's, else that of the furthest log.
    record Group(
            String group,
            String mode,
            long term,
            String leader,
            String acknowledgement,
            long end,
            long safeEnd,
            List<Replica> replicas) {}

    /// One replica. `role` and `term` are the node's own words if it answers: the leader knows of others
    /// only whether they are voters, which `voter` says. A voter calls itself a learner until its disk is admitted.
    record Replica(
            String node,
            boolean answers,
            String role,
            boolean voter,
            long term,
            long end,
            long flushed,
            long lagBytes,
            boolean inSync,
            String state,
            String reason) {}

    /// Answer of one node: its name, process and HTTP address, and its own account if it gave one.
    record Answer(Node node, Optional<NodeAccount> replication) {
        private List<GroupAccount> groups() {
            return replication.map(NodeAccount::groups).orElse(List.of());
        }

        private Optional<GroupAccount> group(String name) {
            return replication.flatMap(account -> account.group(name));
        }
    }

    static ClusterStatus of(String mode, List<Answer> answers) {
        var names = new TreeSet<String>();
        for (var answer : answers) for (var account : answer.groups()) names.add(account.group());
        var groups = names.stream().map(name -> group(name, answers)).toList();
        var seen = mode.isEmpty() ? groups.stream().map(Group::mode).findFirst().orElse("") : mode;
        int level = highest(answers, NodeAccount::featureLevel);
        // Only a leader knows which replicas are in sync.
        boolean isKnown = !groups.isEmpty()
                && groups.stream()
                        .allMatch(group -> group.mode().equals("raft")
                                && answers.stream()
                                        .anyMatch(answer -> answer.group(group.group())
                                                .filter(GroupAccount::leads)
                                                .isPresent()));
        var zones = new TreeMap<String, NodeAccount.ZoneAccount>();
        for (var answer : answers)
            answer.replication()
                    .flatMap(NodeAccount::zones)
                    .ifPresent(own -> zones.put(answer.node().node(), own));
        return new ClusterStatus(
                seen,
                answers.stream().map(Answer::node).toList(),
                groups,
                isHealthy(answers, groups),
                damage(answers),
                troubles(answers),
                level,
                level == highest(answers, NodeAccount::newestFeatureLevel),
                FailureTolerance.of(groups, isKnown),
                ZoneTolerance.of(groups, zones, isKnown),
                unasked(answers));
    }

    private static List<String> unasked(List<Answer> answers) {
        var members = answers.stream()
                .flatMap(answer -> answer.groups().stream())
                .flatMap(account -> account.replicas().stream())
                .map(ReplicaAccount::node)
                .collect(Collectors.toCollection(TreeSet::new));
        answers.forEach(answer -> members.remove(answer.node().node()));
        return List.copyOf(members);
    }

    private static int highest(List<Answer> answers, ToIntFunction<NodeAccount> level) {
        return answers.stream()
                .flatMap(answer -> answer.replication().stream())
                .mapToInt(level)
                .max()
                .orElse(1);
    }

    /// A sentence for each range of a log that its node has lost for now.
    private static List<String> damage(List<Answer> answers) {
        var sentences = new ArrayList<String>();
        for (var answer : answers)
            for (var account : answer.groups())
                for (var range : account.damage())
                    sentences.add("corrupt on " + answer.node().node() + ": " + range.file() + " from position " + range.position() + " to " + range.until() + "; " + range.remedy());
        return sentences;
    }

    /// The problems that each node reports: why it is not ready, what it rejects, and why it does not count as a
    /// replica.
    private static List<String> troubles(List<Answer> answers) {
        var sentences = new ArrayList<String>();
        // Every node reports the same difference between nodes.
        var differences = new HashSet<String>();
        for (var answer : answers) {
            var node = answer.node().node();
            answer.replication().stream()
                    .flatMap(account -> Stream.of(account.unready(), account.refusals(), account.warnings()))
                    .flatMap(List::stream)
                    .filter(sentence -> !sentence.startsWith("nodes differ in ") || differences.add(sentence))
                    .forEach(sentence -> sentences.add(node + ": " + sentence));
        }
        for (var answer : answers)
            for (var account : answer.groups())
                if (!account.trouble().isEmpty())
                    sentences.add(answer.node().node() + " in " + account.group() + ": " + account.trouble());
        var ackZones = answers.stream()
                .flatMap(answer -> answer.replication().flatMap(NodeAccount::zones).stream())
                .map(NodeAccount.ZoneAccount::ackZones);
        if (ackZones.distinct().count() > 1)
            sentences.add("nodes differ in ack-zones, and each leader uses its own value");
        return sentences;
    }

    /// Every node responds and rejects nothing, each shard has a leader, and all replicas are in sync.
    private static boolean isHealthy(List<Answer> answers, List<Group> groups) {
        return answers.stream()
                        .allMatch(answer -> answer.replication()
                                .filter(account -> account.unready().isEmpty()
                                        && account.refusals().isEmpty())
                                .isPresent())
                && !groups.isEmpty()
                && groups.stream()
                        .allMatch(group -> !group.leader().isEmpty()
                                && !group.replicas().isEmpty()
                                && group.replicas().stream().allMatch(Replica::inSync));
    }

    private static Group group(String name, List<Answer> answers) {
        var accounts =
                answers.stream().flatMap(answer -> answer.group(name).stream()).toList();
        var leading = accounts.stream().filter(GroupAccount::leads).max(Comparator.comparingLong(GroupAccount::term));
        var believed = leading.or(() -> accounts.stream().max(Comparator.comparingLong(GroupAccount::end)))
                .orElseThrow();
        boolean isUnasked = leading.isEmpty()
                && believed.leader().isPresent()
                && answers.stream()
                        .noneMatch(answer -> believed.leader()
                                        .equals(Optional.of(answer.node().node()))
                                && answer.replication().isPresent());
        var replicas = new ArrayList<Replica>();
        for (var row : believed.replicas()) {
            var own = answers.stream()
                    .filter(answer -> answer.node().node().equals(row.node()))
                    .flatMap(answer -> answer.group(name).stream())
                    .findFirst();
            // A follower knows how far it is itself, not how far the others are.
            boolean isKnown = own.isPresent() || !isUnasked;
            if (isKnown && !row.role().equals(NO_REPLICA)) replicas.add(replica(row, own));
        }
        return new Group(
                name,
                believed.mode(),
                believed.term(),
                leading.isPresent() || isUnasked ? believed.leader().orElse("") : "",
                believed.acknowledgement(),
                believed.end(),
                believed.safeEnd(),
                replicas);
    }

    /// `own` is what the replica's node says of the group itself.
    private static Replica replica(ReplicaAccount row, Optional<GroupAccount> own) {
        return new Replica(
                row.node(),
                own.isPresent(),
                own.map(GroupAccount::role).orElse(row.role()),
                !row.role().equals("learner"),
                own.map(GroupAccount::term).orElse(0L),
                row.end().orElse(0L),
                row.flushed().orElse(0L),
                row.lagBytes().orElse(0L),
                row.inSync().orElse(false),
                row.state(),
                row.reason());
    }

    /// The group that was named, or the only one.
    Group requireGroup(Optional<String> wanted) throws Failure {
        if (wanted.isEmpty() && groups.size() == 1) return groups.getFirst();
        for (var group : groups) if (wanted.isPresent() && group.group().equals(wanted.get())) return group;
        var names = groups.stream().map(Group::group).toList();
        throw new Failure(
                ExitCode.USAGE,
                wanted.map(name -> "broker name '" + name + "' does not exist; the cluster has " + names)
                        .orElse("a broker name is required; the cluster has " + names),
                "specify one with --broker-name");
    }

    /// For people: who has which part in each group; then a sentence for each group and its replicas; then the
    /// nodes' processes.
    String toText() {
        var text = new StringBuilder();
        if (!groups.isEmpty()) text.append(matrix()).append('\n');
        for (var group : groups) {
            if (group.replicas().isEmpty()) text.append(group.group() + ": no node with a replica was queried\n");
            else text.append(sentence(group)).append('\n').append(table(group));
            text.append('\n');
        }
        text.append(nodeTable());
        var alive = unasked.stream().filter(node -> !isDown(node)).toList();
        if (!alive.isEmpty())
            text.append("not queried: " + String.join(", ", alive) + "; list all nodes with --cluster URL,URL, or specify a user with TRIJET_CREDENTIALS\n");
        // A node that is a zone by itself can fail without data loss, but not without rejected sends.
        boolean isOverruled = tolerance.mayFail() > 0 && !zones.stopsSends().isEmpty();
        if (!tolerance.toText().isEmpty() && !isOverruled)
            text.append(tolerance.toText()).append('\n');
        zones.toText().forEach(sentence -> text.append(sentence).append('\n'));
        damage.forEach(sentence -> text.append(sentence).append('\n'));
        troubles.forEach(sentence -> text.append(sentence).append('\n'));
        if (!upgradeFinished)
            text.append("feature level ")
                    .append(featureLevel)
                    .append(": an upgrade is not finished, see 'trijet upgrade'\n");
        return text.toString();
    }

    /// As the nodes that answer see it.
    private boolean isDown(String node) {
        return groups.stream()
                .flatMap(group -> group.replicas().stream())
                .anyMatch(replica ->
                        replica.node().equals(node) && replica.state().equals("DOWN"));
    }

    /// All members by name, also those without a known HTTP address.
    private List<Node> members() {
        var others = unasked.stream().map(node -> new Node(node, isDown(node) ? "down" : "not asked", "-"));
        return Stream.concat(nodes.stream(), others)
                .sorted(Comparator.comparingInt((Node node) -> node.node().length())
                        .thenComparing(Node::node))
                .toList();
    }

    private TextTable nodeTable() {
        boolean hasZones = !zones.ofNodes().isEmpty();
        var table =
                hasZones ? new TextTable("NODE", "PROCESS", "HTTP", "ZONE") : new TextTable("NODE", "PROCESS", "HTTP");
        for (var node : members()) {
            if (hasZones)
                table.row(
                        node.node(),
                        node.process(),
                        node.http(),
                        zones.ofNodes().getOrDefault(node.node(), "?"));
            else table.row(node.node(), node.process(), node.http());
        }
        return table;
    }

    /// Groups down, nodes across.
    private TextTable matrix() {
        var header = new ArrayList<String>(List.of("BROKER NAME", "LEADER"));
        var members = members();
        for (var node : members) header.add(node.node());
        var table = new TextTable(header.toArray(String[]::new));
        for (var group : groups) {
            var row = new ArrayList<Object>();
            row.add(group.group());
            row.add(group.leader().isEmpty() ? "-" : group.leader());
            for (var node : members) row.add(isUnknown(group, node.node()) ? "?" : cell(group, node.node()));
            table.row(row.toArray());
        }
        return table;
    }

    /// Only the leader knows all replicas.
    private boolean isUnknown(Group group, String node) {
        return unasked.contains(node) && unasked.contains(group.leader());
    }

    private static String cell(Group group, String node) {
        for (var replica : group.replicas()) {
            if (!replica.node().equals(node)) continue;
            if (!replica.answers()) return "no answer";
            if (replica.role().equals(NO_REPLICA)) return "-";
            var lag = replica.lagBytes() == 0 ? "" : ", " + replica.lagBytes() + " B behind";
            return replica.role() + ", term " + replica.term() + lag;
        }
        return "-";
    }

    private static String howToLead(Group group) {
        return group.mode().equals("raft")
                ? "the nodes elect a leader as soon as a majority of them can reach each other"
                : "choose a leader with trijet promote NODE";
    }

    private static String sentence(Group group) {
        var standing = group.leader().isEmpty()
                ? "no leader: sends wait, and reads continue on nodes that accept clients; " + howToLead(group)
                : group.leader() + " is the leader in term " + group.term();
        return group.group() + " (" + group.mode() + "): " + standing + ", safe up to " + group.safeEnd() + " of "
                + group.end();
    }

    private static TextTable table(Group group) {
        var table = new TextTable("REPLICA", "ROLE", "STATE", "END", "FLUSHED", "LAG BYTES", "IN SYNC", "REASON");
        for (var replica : group.replicas()) {
            table.row(
                    replica.node(),
                    replica.role(),
                    replica.state(),
                    replica.end(),
                    replica.flushed(),
                    replica.lagBytes(),
                    replica.inSync() ? "yes" : "no",
                    replica.reason());
        }
        return table;
    }
}
