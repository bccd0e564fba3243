// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.text.Units;
import io.trijet.replication.ReplicationMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The end of a converted file: what a node needs and a RocketMQ file does not say. Owned by one conversion.
///
/// A key that the operator must add follows its "To do" line as a comment, with placeholders in capitals.
final class MissingKeys {
    private static final String NODE = "node = NAME";
    private static final String SECRET = "secret-file = SECRET_FILE";

    private final RocketFile old;
    private final Map<String, String> written;
    private final ReplicationMode mode;
    private final Map<NodeId, Address> members;
    private final int port;
    private final List<String> lines = new ArrayList<>();

    private MissingKeys(RocketFile old, Map<String, String> written) {
        this.old = old;
        this.written = written;
        mode = get(Keys.MODE);
        members = get(Keys.MEMBERS);
        port = has(Keys.LISTEN_PORT)
                ? get(Keys.LISTEN_PORT)
                : get(Keys.BROKER_LISTEN).port();
    }

    /// Returns the lines to append. `written` has the converted values by key.
    static List<String> lines(RocketFile old, Map<String, String> written) {
        var missing = new MissingKeys(old, written);
        missing.addRole();
        if (missing.mode != ReplicationMode.SINGLE) missing.addCluster();
        missing.addDataAndSecurity();
        missing.addPullSize();
        if (!old.hasNodeAddress()) missing.addAddresses();
        return missing.lines;
    }

    private void addRole() {
        if (old.hasRole("SLAVE")) toDo("if this slave's master is an ASYNC_MASTER, change mode to async");
        else if (old.hasRole("ASYNC_MASTER") && mode == ReplicationMode.SINGLE)
            toDo(
                    "if this master has slaves, change mode to async and set these keys, which a slave's converted file explains",
                    membersTemplate(),
                    NODE,
                    SECRET);
    }

    private void addCluster() {
        if (members.isEmpty())
            toDo(
                    "list all nodes identically in every file, the master first, each with its client port plus 1",
                    membersTemplate());
        else if (!has(Keys.BROKERS) && !old.has(Keys.MEMBERS.name()))
            toDo("list the client addresses of all nodes, each with its listenPort", brokersTemplate());
        if (!has(Keys.NODE)) toDo("name this node as in members", NODE);
        else if (!members.isEmpty() && !members.containsKey(get(Keys.NODE)))
            toDo("change node to one of " + members.keySet());
        boolean isLocal = !members.isEmpty()
                && members.values().stream().allMatch(member -> member.host().matches("localhost|127\\.[0-9.]+"));
        if (!isLocal && !has(Keys.SECRET_FILE))
            toDo("write the output of 'openssl rand -hex 32' to a file of mode 600, and copy it to all nodes", SECRET);
        if (members.isEmpty() || sharesMachine())
            toDo("if nodes share a machine, give each its own data, and its own ports in broker-listen"
                    + " (or broker-port; at least 4 apart), namesrv-listen, grpc-listen and http-listen");
    }

    private boolean sharesMachine() {
        return members.values().stream().map(Address::host).distinct().count() < members.size();
    }

    private String membersTemplate() {
        return IntStream.range(0, mode == ReplicationMode.RAFT ? 3 : 2)
                .mapToObj(number -> "n" + number + "@HOST" + number + ":" + (port + 1))
                .collect(Collectors.joining(",", "members = ", ""));
    }

    private String brokersTemplate() {
        var entries = new ArrayList<String>();
        members.forEach((node, peer) ->
                entries.add(node + "@" + peer.host() + ":" + (sharesMachine() ? "PORT" + entries.size() : port)));
        return "brokers = " + String.join(",", entries);
    }

    private void addDataAndSecurity() {
        if (old.has("storePathRootDir") && has(Keys.DATA))
            toDo("if RocketMQ uses the directory in data, choose another: a node cannot read RocketMQ's store");
        if (old.checksUsers() && !has(AccessKeys.FIRST_USER_FILE))
            toDo(
                    "every client needs a user with permissions; write the first super user to a file of mode 600,"
                            + " as the lines 'accessKey: name' and 'secretKey: secret'",
                    "first-user-file = USER_FILE");
        RejectedValues.tlsProblem(written).ifPresent(lack -> toDo(lack.message()));
    }

    private void addPullSize() {
        var count = written.get(Limit.MAX_PULL_MESSAGES.key());
        if (count == null || Long.parseLong(count) <= Limit.MAX_PULL_MESSAGES.standard()) return;
        var size = written.get(Limit.MAX_PULL_BYTES.key());
        long bytes = size == null ? Limit.MAX_PULL_BYTES.standard() : Units.bytes(size);
        if (bytes <= Limit.MAX_PULL_BYTES.standard())
            toDo("max-pull-bytes ends a pull at " + Units.BYTES.format(bytes) + ", whatever max-pull-messages allows:"
                    + " raise it if " + count + " messages need more");
    }

    /// Adds listen addresses, or says how to set them. RocketMQ listens on all interfaces, whereas a node listens
    /// only on loopback by default.
    private void addAddresses() {
        if (has(Keys.BROKER_LISTEN)) {
            var host = get(Keys.BROKER_LISTEN).host();
            if (ServerConfig.WILDCARDS.contains(host) && !has(Keys.BROKER_HOST))
                toDo("set the address at which clients reach this node", "broker-host = HOST");
            if (!has(Keys.NAMESRV_LISTEN)) lines.addAll(List.of("", "namesrv-listen = " + host + ":9876"));
        } else if (has(Keys.BROKER_HOST)) {
            lines.addAll(List.of("", "# Listen on all addresses of this machine, as RocketMQ does."));
            lines.addAll(listeners("0.0.0.0"));
        } else if (mode != ReplicationMode.SINGLE || old.hasRole("ASYNC_MASTER")) {
            toDo(
                    "set the address at which clients reach this node" + portAdvice(),
                    listeners("HOST").toArray(String[]::new));
        } else {
            lines.addAll(List.of(
                    "",
                    "# Only local programs can reach the node. For remote clients, set its address" + portAdvice()
                            + ":"));
            listeners("HOST").forEach(line -> lines.add("# " + line));
        }
    }

    private String portAdvice() {
        return has(Keys.LISTEN_PORT) ? ", and remove broker-port" : "";
    }

    private List<String> listeners(String host) {
        var broker = "broker-listen = " + host + ":" + port;
        return has(Keys.NAMESRV_LISTEN) ? List.of(broker) : List.of(broker, "namesrv-listen = " + host + ":9876");
    }

    private void toDo(String what, String... templates) {
        lines.addAll(List.of("", ConvertedFile.TO_DO + what));
        for (var template : templates) lines.add("#   " + template);
    }

    private boolean has(Key<?> key) {
        return written.containsKey(key.name());
    }

    private <T> T get(Key<T> key) {
        return key.read(written.getOrDefault(key.name(), key.defaultText()));
    }
}
