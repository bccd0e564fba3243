// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan.Flush;
import io.trijet.harness.peer.PeerProcess.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The configuration of an Apache RocketMQ cluster equivalent to one of Trijet's modes: one name server, and as many
/// brokers as that mode has nodes. All other settings are RocketMQ's defaults. Pure.
///
/// | Trijet | RocketMQ |
/// |---|---|
/// | `single` | one `ASYNC_MASTER` |
/// | `async` | `ASYNC_MASTER` and two `SLAVE`s |
/// | `sync` | `SYNC_MASTER` and two `SLAVE`s, `inSyncReplicas=2`: without that it waits for no slave |
/// | `raft` | DLedger, three brokers in one group |
///
/// Version 5 clients need a proxy. If they are used, the broker of `single` runs inside one (its local mode).
public record RocketMqPlan(ClusterMode mode, Flush flush, Path directory, int firstPort, boolean isProxied) {
    /// The broker name that all brokers share.
    public static final String BROKER_NAME = "rocketmq-a";

    /// The heap size of each broker. The heap is not pre-touched, so only the part in use takes memory.
    static final int HEAP_MEBIBYTES = 1_024;

    static final String HOST = "127.0.0.1";
    private static final int PROXY_GRPC = 4;
    private static final int PROXY_REMOTING = 6;
    private static final int FIRST_BROKER = 12;
    private static final int PORTS_PER_BROKER = 8;

    static final String NAME_SERVER_FILE = "namesrv";
    private static final String NAME_SERVER = "org.apache.rocketmq.namesrv.NamesrvStartup";
    private static final String BROKER = "org.apache.rocketmq.broker.BrokerStartup";
    private static final String PROXY = "org.apache.rocketmq.proxy.ProxyStartup";
    private static final String PROXY_FILE = "proxy";

    /// The JVM options of RocketMQ's `runbroker.sh` that Java 25 still supports.
    private static final List<String> OPTIONS = List.of(
            "-XX:G1HeapRegionSize=16m",
            "-XX:G1ReservePercent=25",
            "-XX:InitiatingHeapOccupancyPercent=30",
            "-XX:SoftRefLRUPolicyMSPerMB=0",
            "-XX:-OmitStackTraceInFastThrow");

    public RocketMqPlan {
        if (isProxied && mode != ClusterMode.SINGLE)
            throw new IllegalArgumentException(
                    "RocketMQ's proxy embeds a single broker, which corresponds to mode single");
    }

    /// One broker process. In modes without elections, broker 0 is the master.
    public record Broker(int number) {
        public String name() {
            return "n" + number;
        }
    }

    public List<Broker> brokers() {
        return IntStream.range(0, mode.defaultNodes()).mapToObj(Broker::new).toList();
    }

    public String nameServer() {
        return HOST + ":" + firstPort;
    }

    public String address(Broker broker) {
        return HOST + ":" + port(broker);
    }

    /// Returns the endpoint for version 5 clients, or an empty string without a proxy.
    public String endpoints() {
        return isProxied ? HOST + ":" + (firstPort + PROXY_GRPC) : "";
    }

    int port(Broker broker) {
        return firstPort + FIRST_BROKER + PORTS_PER_BROKER * broker.number();
    }

    int replicationPort(Broker broker) {
        return port(broker) + 1;
    }

    int raftPort(Broker broker) {
        return port(broker) + 2;
    }

    Path home(String process) {
        return directory.resolve(process);
    }

    Path configFile(String process) {
        return directory.resolve(process + ".conf");
    }

    Program nameServerProgram(String name, Path jars) {
        return program(name, List.of("-Xms128m", "-Xmx256m"), NAME_SERVER, List.of("-c", configFile(name)), jars);
    }

    Program brokerProgram(Broker broker, Path jars) {
        var heap = HEAP_MEBIBYTES + "m";
        var memory = List.of("-Xms" + heap, "-Xmx" + heap, "-XX:MaxDirectMemorySize=2g");
        var config = configFile(broker.name());
        if (!isProxied) return program(broker.name(), memory, BROKER, List.of("-c", config), jars);
        var arguments = List.of("-pm", "local", "-n", nameServer(), "-pc", configFile(PROXY_FILE), "-bc", config);
        return program(broker.name(), memory, PROXY, arguments, jars);
    }

    private Program program(String name, List<String> memory, String main, List<?> arguments, Path jars) {
        var options = new ArrayList<>(OPTIONS);
        options.addAll(memory);
        options.add("-Drocketmq.home.dir=" + home(name));
        return new Program(
                jars, options, main, arguments.stream().map(Object::toString).toList());
    }

    /// Returns the contents of all configuration files, by path.
    Map<Path, String> files() {
        var files = new LinkedHashMap<Path, String>();
        files.put(configFile(NAME_SERVER_FILE), nameServerConfig());
        for (var broker : brokers()) files.put(configFile(broker.name()), brokerConfig(broker));
        if (isProxied) files.put(configFile(PROXY_FILE), proxyConfig());
        return files;
    }

    /// Returns the proxy's configuration. The proxy listens on all interfaces, because it has no setting for a bind
    /// address.
    private String proxyConfig() {
        return """
                {"rocketMQClusterName": "DefaultCluster", "localServeAddr": "%s", "grpcServerPort": %d, "remotingListenPort": %d}
                """.formatted(HOST, firstPort + PROXY_GRPC, firstPort + PROXY_REMOTING);
    }

    String nameServerConfig() {
        return "listenPort=" + firstPort + "\nbindAddress=" + HOST + "\n";
    }

    String brokerConfig(Broker broker) {
        var store = home(broker.name()).resolve("store");
        var settings = new LinkedHashMap<String, Object>();
        settings.put("brokerClusterName", "DefaultCluster");
        settings.put("brokerName", BROKER_NAME);
        settings.put("namesrvAddr", nameServer());
        settings.put("brokerIP1", HOST);
        settings.put("brokerIP2", HOST);
        settings.put("bindAddress", HOST);
        settings.put("listenPort", port(broker));
        settings.put("haListenPort", replicationPort(broker));
        settings.put("storePathRootDir", store);
        settings.put("storePathCommitLog", store.resolve("commitlog"));
        if (mode.electsLeaders()) addRaft(settings, broker);
        else addRole(settings, broker);
        return settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                .collect(Collectors.joining());
    }

    private void addRole(Map<String, Object> settings, Broker broker) {
        boolean isMaster = broker.number() == 0;
        var master = mode == ClusterMode.SYNC ? "SYNC_MASTER" : "ASYNC_MASTER";
        settings.put("brokerId", broker.number());
        settings.put("brokerRole", isMaster ? master : "SLAVE");
        settings.put("flushDiskType", flushDiskType());
        if (mode == ClusterMode.SYNC) settings.put("inSyncReplicas", 2);
    }

    /// Adds the DLedger settings, following RocketMQ's sample configuration (`conf/dledger`).
    private void addRaft(Map<String, Object> settings, Broker broker) {
        settings.put("enableDLegerCommitLog", true);
        settings.put("dLegerGroup", BROKER_NAME);
        settings.put("dLegerSelfId", broker.name());
        settings.put(
                "dLegerPeers",
                brokers().stream()
                        .map(peer -> peer.name() + "-" + HOST + ":" + raftPort(peer))
                        .collect(Collectors.joining(";")));
        settings.put("sendMessageThreadPoolNums", 16);
    }

    private String flushDiskType() {
        return flush == Flush.SYNC ? "SYNC_FLUSH" : "ASYNC_FLUSH";
    }

    /// Returns RocketMQ's name for a mode.
    public static String word(ClusterMode mode) {
        return mode.electsLeaders() ? "dledger" : mode.word();
    }

    /// Describes RocketMQ's version and JVM settings, for the report.
    public static String software() {
        return PeerProduct.ROCKETMQ.title() + " from Maven, on the same Java: -Xmx" + HEAP_MEBIBYTES
                + "m for each broker; its name server is a separate process, not included in the CPU figures";
    }

    /// Describes the cluster, including the settings that matter for a comparison.
    public String describe() {
        var text = PeerProduct.ROCKETMQ.title() + ", ";
        return text
                + switch (mode) {
                    case SINGLE -> "one ASYNC_MASTER" + (isProxied ? " inside a proxy" : "") + ", " + flushDiskType();
                    case ASYNC -> "ASYNC_MASTER and 2 SLAVEs, " + flushDiskType();
                    case SYNC ->
                        "SYNC_MASTER and 2 SLAVEs, inSyncReplicas=2 (one slave has it, not necessarily on its disk), "
                                + flushDiskType();
                    case RAFT ->
                        "DLedger with 3 brokers in one group, flushing every 10 ms after the response"
                                + (flush == Flush.SYNC ? " (DLedger has no synchronous flush)" : "");
                };
    }
}
