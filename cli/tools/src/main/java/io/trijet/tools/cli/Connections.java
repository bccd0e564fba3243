// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.environment.Address;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.OwnCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Decides which cluster a command talks to, from its options, the environment and the node's configuration file.
/// `docs/configuration.md` has the order.
///
/// An address of either kind, HTTP or name server, selects the cluster for every command. If a command needs the other
/// kind, `AddressLookup` finds it or fails: a given address never falls back to a default.
public final class Connections extends ClusterOptions {
    private static final String NAME_SERVERS_VARIABLE = "NAMESRV_ADDR";
    private static final String DEFAULT_NAME_SERVERS = "127.0.0.1:9876;127.0.0.1:9877;127.0.0.1:9878";
    private static final List<String> DEFAULT_NODES =
            List.of("http://127.0.0.1:8071", "http://127.0.0.1:8072", "http://127.0.0.1:8073");

    @Mixin
    final LabAddress lab;

    @Option(names = "--node-urls", paramLabel = "URL", split = ",", description = "the same as --cluster URL,URL")
    List<String> nodeUrls = List.of();

    private final Optional<String> nameServersVariable;
    private @Nullable List<List<String>> foundNodes;
    private @Nullable String foundNameServers;
    private boolean isChecked;

    public Connections() {
        this(System.getenv(), LocalNodeFile.DEFAULT_PATH);
    }

    Connections(Map<String, String> environment, Path usualFile) {
        super(usualFile);
        lab = new LabAddress(environment, this::onlyClusterUrl);
        nameServersVariable =
                Optional.ofNullable(environment.get(NAME_SERVERS_VARIABLE)).filter(text -> !text.isBlank());
    }

    /// Returns the URL given with `--cluster` if there is exactly one. Like `--url`, it may point to a lab (the
    /// local test cluster's server).
    private Optional<String> onlyClusterUrl() {
        return clusterUrls().size() == 1 ? Optional.of(clusterUrls().getFirst()) : Optional.empty();
    }

    private List<String> namedNodes() {
        return clusterUrls().size() > 1 ? clusterUrls() : nodeUrls;
    }

    /// Returns whether the command line specifies any address, which then overrides the environment.
    private boolean hasAddressOption() {
        return hasFileOption()
                || nameServersOption().isPresent()
                || lab.isOption()
                || !namedNodes().isEmpty();
    }

    private boolean isUrlGiven() {
        return lab.isOption() || (lab.isNamed() && !hasAddressOption());
    }

    private List<String> givenUrls() {
        return namedNodes().isEmpty() && isUrlGiven() ? List.of(lab.url()) : namedNodes();
    }

    private Optional<String> givenNameServers() throws Failure {
        return hasAddressOption() || file().isPresent() ? nameServersOption() : nameServersVariable;
    }

    /// Returns whether an explicit URL or name server selects the cluster, rather than a file or a default.
    boolean hasGivenAddress() throws Failure {
        return !givenUrls().isEmpty() || givenNameServers().isPresent();
    }

    /// Opens an HTTP client for the lab (the test cluster's supervisor). Throws if the user has specified a cluster
    /// that the lab does not manage.
    HttpApi lab() throws Failure {
        requireOneCluster();
        boolean isOtherGiven = hasAddressOption() || givenNameServers().isPresent();
        if (isUrlGiven() || !isOtherGiven || isRunByLab()) return lab.open();
        throw new Failure(
                ExitCode.USAGE,
                "this command needs a lab, but no lab at " + lab.url() + " runs the specified cluster",
                "specify its lab with --url");
    }

    private boolean isRunByLab() throws Failure {
        return AddressLookup.isRunBy(lab, nodes().stream().flatMap(List::stream).toList());
    }

    /// Returns whether the selected cluster may be a lab (a local test cluster), whose supervisor can list the
    /// nodes.
    boolean mayHaveLab() throws Failure {
        if (!namedNodes().isEmpty()) return false;
        if (isUrlGiven()) return true;
        return file().isEmpty() && (givenNameServers().isEmpty() || isRunByLab());
    }

    /// Returns lists of node URLs in order of preference. Callers try a list only if no node in the previous one
    /// responds.
    List<List<String>> nodes() throws Failure {
        requireOneCluster();
        if (foundNodes == null) foundNodes = findNodes();
        return foundNodes;
    }

    private List<List<String>> findNodes() throws Failure {
        if (!namedNodes().isEmpty()) return List.of(namedNodes());
        var given = givenNameServers();
        // The default lab's nodes keep running after the lab exits.
        boolean isDefaultLab = lab.isDefault() && given.isEmpty() && file().isEmpty();
        if (isUrlGiven()) return List.of(isDefaultLab ? DEFAULT_NODES : List.of(lab.url()));
        if (given.isEmpty()) return defaultNodes();
        var candidates = new ArrayList<String>();
        defaultNodes().forEach(candidates::addAll);
        if (lab.isNamed()) candidates.add(lab.checkedUrl());
        return List.of(AddressLookup.nodesOf(parseNameServers(given.get()), candidates));
    }

    private List<List<String>> defaultNodes() throws Failure {
        var file = file();
        if (file.isEmpty()) return List.of(DEFAULT_NODES);
        var addresses = file.get().addresses();
        return List.of(List.of(addresses.http()), addresses.otherHttp());
    }

    /// Returns the name server addresses, separated by semicolons as the official client expects.
    String nameServers() throws Failure {
        requireOneCluster();
        if (foundNameServers == null) foundNameServers = findNameServers();
        return foundNameServers;
    }

    private String findNameServers() throws Failure {
        var given = givenNameServers();
        if (given.isPresent()) return given.get();
        if (!givenUrls().isEmpty()) return joined(AddressLookup.nameServersOf(new Nodes(this)));
        var file = file();
        return file.isPresent() ? joined(file.get().addresses().nameServers()) : DEFAULT_NAME_SERVERS;
    }

    private static String joined(List<Address> addresses) {
        return addresses.stream().map(Address::toString).collect(Collectors.joining(";"));
    }

    /// Returns the local node's configuration, for a command that works on its data directory. Throws if an address
    /// was given that may belong to another cluster.
    Optional<LocalNodeFile> ownFile() throws Failure {
        var file = file();
        if (file.isEmpty() || hasFileOption()) return file;
        var own = file.get().addresses();
        var given = givenNameServers();
        boolean isOwn = (given.isEmpty() || AddressLookup.overlap(parseNameServers(given.get()), own.nameServers()))
                && givenUrls().stream().allMatch(url -> AddressLookup.isSameServer(url, own.http()));
        if (isOwn) return file;
        throw new Failure(
                ExitCode.USAGE,
                "this command works on the data directory of this"
                        + " machine's node, but another address was specified",
                "run it on a node of that cluster, or confirm this one with -c "
                        + file.get().path());
    }

    /// Fails if two addresses are known to belong to different clusters: one of them would be ignored.
    private void requireOneCluster() throws Failure {
        if (isChecked) return;
        requireEachKindOnce(lab.isUrlOption() || !nodeUrls.isEmpty());
        isChecked = true;
        var given = givenNameServers();
        if (given.isPresent() && !givenUrls().isEmpty()) requireSame(given.get(), givenUrls());
        else if (!hasAddressOption() && nameServersVariable.isPresent()) checkOverridden(nameServersVariable.get());
    }

    /// Throws or warns if `NAMESRV_ADDR` may point to a different cluster than the configuration file. The file
    /// takes precedence, since the variable may be set for RocketMQ's own tools.
    private void checkOverridden(String variable) throws Failure {
        var file = file();
        if (file.isEmpty()) return;
        var own = file.get().addresses();
        if (AddressLookup.overlap(parseNameServers(variable), own.nameServers())) return;
        if (!requireSame(variable, givenUrls().isEmpty() ? List.of(own.http()) : givenUrls()))
            System.err.println("trijet: " + NAME_SERVERS_VARIABLE + " is not used, because "
                    + file.get().path() + " takes precedence; --cluster overrides both");
    }

    /// Throws if the name servers and the URLs belong to different clusters. Returns true if they belong to the
    /// same one, and false if that cannot be determined.
    private static boolean requireSame(String nameServers, List<String> urls) throws Failure {
        var same = AddressLookup.isSameCluster(parseNameServers(nameServers), urls);
        if (same.orElse(true)) return same.isPresent();
        throw new Failure(
                ExitCode.USAGE,
                "the name servers " + nameServers + " and " + String.join(", ", urls) + " belong to different clusters",
                "specify one cluster with --cluster");
    }

    /// Returns an admin client for the brokers registered with the given name servers.
    public static ClusterAdmin admin(String nameServers) throws Failure {
        return new ClusterAdmin(parseNameServers(nameServers));
    }

    /// Parses semicolon-separated addresses. An entry with only a port uses the host of the previous entry.
    public static List<Address> parseNameServers(String text) throws Failure {
        OwnCredentials.check();
        var addresses = new ArrayList<Address>();
        var host = "127.0.0.1";
        for (var part : text.split(";", -1)) {
            if (part.isBlank()) continue;
            var entry = part.strip();
            try {
                var address = Address.parse(entry.indexOf(':') < 0 ? host + ":" + entry : entry);
                host = address.host();
                addresses.add(address);
            } catch (IllegalArgumentException e) {
                throw new Failure(
                        ExitCode.USAGE,
                        "name server '" + entry + "' is not a valid host:port",
                        "--namesrv 127.0.0.1:9876",
                        e);
            }
        }
        if (addresses.isEmpty())
            throw new Failure(ExitCode.USAGE, "no name server specified", "--namesrv 127.0.0.1:9876");
        return addresses;
    }
}
