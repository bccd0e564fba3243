// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.PortBlock;
import io.trijet.harness.peer.PeerProcess;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Names;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/// Name servers and a broker of Apache RocketMQ, as they come from Maven Central.
final class OldCluster implements AutoCloseable {
    /// The name of its broker.
    static final String BROKER = "rocketmq-a";

    private static final String HOST = "127.0.0.1";
    private static final int BROKER_PORT = 20;
    private static final int PORTS_PER_BROKER = 6;
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(10);
    static final Duration STARTS_WITHIN = Duration.ofMinutes(3);

    /// These programs are short-lived, and version 4 was written for earlier versions of Java.
    private static final List<String> OPTIONS = List.of(
            "-Xms256m",
            "-Xmx256m",
            "-XX:MaxDirectMemorySize=512m",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UseG1GC",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED");

    private final Options wanted;
    private final Path jars;
    private final PortBlock ports;
    private final Path directory;
    private final Map<String, PeerProcess> processes = new LinkedHashMap<>();

    /// `nameServers`: how many. `broker`: further settings. `files`: what is to lie in each program's directory
    /// `conf`. `options` are for each JVM. `caller` is who asks its programs here.
    record Options(
            OldVersion version,
            int nameServers,
            Map<String, String> broker,
            Map<String, String> files,
            List<String> options,
            CallerIdentity caller) {
        Options {
            broker = Map.copyOf(broker);
            files = Map.copyOf(files);
            options = List.copyOf(options);
        }

        Options(OldVersion version, int nameServers, Map<String, String> broker) {
            this(version, nameServers, broker, Map.of(), List.of(), CallerIdentity.ANONYMOUS);
        }
    }

    /// Claims ports and a directory, but starts no process.
    OldCluster(Options wanted) throws Exception {
        this.wanted = wanted;
        jars = wanted.version().jars();
        ports = PortBlock.claim();
        directory = Files.createTempDirectory("trijet-old-");
    }

    static OldCluster start() throws Exception {
        return start(new Options(OldVersion.V5, 1, Map.of()));
    }

    static OldCluster start(Options wanted) throws Exception {
        var cluster = new OldCluster(wanted);
        try {
            for (int number = 0; number < wanted.nameServers(); number++) cluster.startNameServer(number, Map.of());
            cluster.startBroker("broker", 0, Map.of());
            cluster.awaitBrokers(List.of(BROKER));
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    void startNameServer(int number, Map<String, String> further) throws Exception {
        var settings = new LinkedHashMap<>(further);
        settings.put("listenPort", Integer.toString(ports.first() + number));
        settings.put("bindAddress", HOST);
        launch("namesrv" + number, "org.apache.rocketmq.namesrv.NamesrvStartup", settings);
    }

    /// Starts a replica of the broker name, with the data of any earlier process of this `name`.
    void startBroker(String name, int number, Map<String, String> further) throws Exception {
        var store = directory.resolve(name + "-store");
        var settings = new LinkedHashMap<String, String>();
        settings.put("brokerClusterName", "DefaultCluster");
        settings.put("brokerName", BROKER);
        settings.put("brokerId", "0");
        settings.put("namesrvAddr", String.join(";", nameServers(wanted.nameServers())));
        settings.put("brokerIP1", HOST);
        settings.put("brokerIP2", HOST);
        settings.put("bindAddress", HOST);
        settings.put("listenPort", Integer.toString(broker(number).port()));
        settings.put("haListenPort", Integer.toString(broker(number).port() + 2));
        settings.put("storePathRootDir", store.toString());
        settings.put("storePathCommitLog", store.resolve("commitlog").toString());
        settings.put("mappedFileSizeCommitLog", Integer.toString(64 << 20));
        // This is the shortest period that a broker accepts. `takeover watch` waits for two of them.
        settings.put("registerNameServerPeriod", "10000");
        // With its defaults, the broker rejects sends as soon as other tests delay it.
        settings.put("waitTimeMillsInSendQueue", "5000");
        settings.put("osPageCacheBusyTimeOutMills", "5000");
        settings.putAll(wanted.broker());
        settings.putAll(further);
        launch(name, "org.apache.rocketmq.broker.BrokerStartup", settings);
    }

    private void launch(String name, String program, Map<String, String> settings) throws Exception {
        var file = directory.resolve(name + ".conf");
        var lines = settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                .collect(Collectors.joining());
        Files.writeString(file, lines);
        var home = directory.resolve(name);
        var conf = Files.createDirectories(home.resolve("conf"));
        // Version 4 does not start without its logging configuration.
        for (var logging : List.of("logback_namesrv.xml", "logback_broker.xml"))
            Files.writeString(conf.resolve(logging), "<configuration><root level=\"OFF\"/></configuration>");
        for (var other : wanted.files().entrySet()) Files.writeString(conf.resolve(other.getKey()), other.getValue());
        var options = new ArrayList<>(OPTIONS);
        options.addAll(wanted.options());
        options.add("-Drocketmq.home.dir=" + home);
        // Version 5 would set up dozens of log files, which are deleted unread.
        options.add("-Drmq.logback.configurationFile=" + conf.resolve("logback_broker.xml"));
        var start = new PeerProcess.Program(jars, options, program, List.of("-c", file.toString()));
        processes.put(name, PeerProcess.start("the old " + name, start, home, directory.resolve(name + ".log")));
    }

    /// Those that run, as clients are told of them.
    String nameServer() {
        return String.join(";", nameServers((int) processes.keySet().stream()
                .filter(name -> name.startsWith("namesrv"))
                .count()));
    }

    private List<String> nameServers(int count) {
        return IntStream.range(0, count).mapToObj(this::nameServer).toList();
    }

    /// Address of one of them.
    String nameServer(int number) {
        return HOST + ":" + (ports.first() + number);
    }

    /// Where clients reach its broker.
    Address broker() {
        return broker(0);
    }

    Address broker(int number) {
        return address(BROKER_PORT + PORTS_PER_BROKER * number);
    }

    /// Returns the address at this offset in the cluster's block of ports.
    Address address(int offset) {
        return new Address(HOST, ports.first() + offset);
    }

    /// As an operator stops one of its programs: `broker`, `namesrv0`, ...
    void stop(String name) throws InterruptedException {
        remove(name).stop();
    }

    void kill(String name) throws InterruptedException {
        remove(name).kill();
    }

    private PeerProcess remove(String name) {
        var process = processes.remove(name);
        if (process == null) throw new IllegalArgumentException(name + " does not run");
        return process;
    }

    /// Asks and changes what its name server names.
    ClusterAdmin admin() throws Failure {
        return Connections.admin(nameServer());
    }

    /// On its broker alone.
    void createTopic(String topic, int queues) throws IOException {
        var fields = Fields.builder()
                .add("topic", topic)
                .add("defaultTopic", Names.TEMPLATE_TOPIC)
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", Permission.READ_WRITE)
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", 0)
                .add("order", false);
        ask(broker(), wanted.caller(), RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build());
    }

    void deleteTopic(String topic) throws IOException {
        ask(broker(), wanted.caller(), RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", topic));
    }

    static Frame ask(Address server, CallerIdentity caller, int code, Fields fields) throws IOException {
        try (var client = RemotingClient.connect(server, ANSWERS_WITHIN, caller)) {
            var answer = client.call(code, fields);
            if (answer.code() != ResponseCode.SUCCESS) throw new IOException(server + ": " + answer.remark());
            return answer;
        }
    }

    /// Waits until its name servers know a leader of each of these broker names.
    void awaitBrokers(List<String> names) {
        awaitBrokers(nameServer(), wanted.caller(), names);
    }

    /// The same with any name servers: each of them.
    static void awaitBrokers(String nameServers, CallerIdentity caller, List<String> names) {
        for (var nameServer : nameServers.split(";", -1))
            Awaitility.await(nameServer + " to know " + names)
                    .atMost(STARTS_WITHIN)
                    .pollInterval(Duration.ofMillis(500))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> leaders(Address.parse(nameServer), caller), leaders -> leaders.containsAll(names));
    }

    private static Set<String> leaders(Address nameServer, CallerIdentity caller) throws IOException {
        var answer = ask(nameServer, caller, RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE);
        return ClusterInfo.fromJson(Json.read(answer.body())).brokers().stream()
                .filter(broker -> broker.addresses().containsKey(0L))
                .map(BrokerAddresses::brokerName)
                .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        try (ports) {
            for (var process : processes.values()) process.kill();
            ClusterDirectory.deleteTree(directory);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
