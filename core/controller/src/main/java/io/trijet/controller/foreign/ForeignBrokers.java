// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.foreign;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.foreign.ForeignBroker.BrokerProcess;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.RegistrationRequest.RegisterBroker;
import io.trijet.protocol.RegistrationRequest.Replica;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.QueueCounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The brokers of other clusters that are registered with this node, with their topics, following RocketMQ's rules
/// (`RouteInfoManager`). The table is bounded and in memory only: each node knows only the brokers that registered with
/// it.
///
/// Owned by the first shard's lane.
public final class ForeignBrokers {
    private static final Pattern NAME = Pattern.compile("[!-~]{1,255}");
    private static final long MAX_TIMEOUT_MILLIS = 3_600_000;

    private final NodeConfig config;
    private final Clock clock;
    private final ExpectedBrokers expected;
    private final MemoryAccount memory;
    private final SortedMap<String, ForeignBroker> brokers = new TreeMap<>();

    public ForeignBrokers(NodeConfig config, Environment environment) throws IOException {
        this.config = config;
        clock = environment.clock();
        expected = new ExpectedBrokers(environment.disk(), clock);
        memory = environment.memory().open(MemoryHolder.FOREIGN_BROKERS);
    }

    /// Returns whether the previously known brokers have all registered again, or have timed out. Until then, no
    /// routes are served.
    public boolean areComplete() {
        boolean isOn = config.settings().nameServer().foreignBrokers();
        return !isOn || expected.areBack(brokers.keySet());
    }

    /// Restarts the wait for brokers to register. Called when the node stops or resumes accepting connections.
    public void awaitReregistration() {
        expected.await();
    }

    /// Registers a broker process. Returns the error response, or empty on success. Topics that the broker reported
    /// earlier and now omits are kept.
    Optional<Response> register(RegisterBroker request, Connection connection) {
        var replica = request.replica();
        var fault = fault(request);
        if (fault.isPresent()) return fault;
        var broker = brokers.getOrDefault(replica.broker(), new ForeignBroker(replica.broker(), replica.cluster()));
        long addedBytes = broker.addedBytes(request);
        if (addedBytes > 0 && !memory.hasRoom(addedBytes)) {
            return Optional.of(Response.reject(ResponseCode.SYSTEM_BUSY, memory.reject()));
        }
        brokers.put(broker.name, broker);
        update(broker, request, connection);
        expected.add(broker.name, brokers.keySet(), config.limits().count(Limit.MAX_FOREIGN_BROKERS));
        account();
        return Optional.empty();
    }

    private void update(ForeignBroker broker, RegisterBroker request, Connection connection) {
        var replica = request.replica();
        broker.processes.entrySet().removeIf(one -> one.getKey() != replica.id() && isAt(replica, one.getValue()));
        var version = request.topics().version();
        long timeoutNanos = Math.clamp(request.timeoutMillis(), 1, MAX_TIMEOUT_MILLIS) * 1_000_000;
        var process = new BrokerProcess(
                replica.address(),
                request.haAddress(),
                version,
                connection,
                timeoutNanos,
                clock.nanos() + timeoutNanos);
        var before = Optional.ofNullable(broker.processes.put(replica.id(), process));
        boolean isSame = before.filter(
                        old -> isAt(replica, old) && old.version().equals(version))
                .isPresent();
        if (!isSame && broker.isDecisive(request))
            for (var topic : request.topics().topics()) broker.put(topic, replica.id() != 0);
    }

    private void account() {
        memory.set(brokers.values().stream().mapToLong(ForeignBroker::bytes).sum());
    }

    private static boolean isAt(Replica replica, BrokerProcess process) {
        return process.address().equals(replica.address());
    }

    private Optional<Response> fault(RegisterBroker request) {
        return nameFault(request.replica())
                .or(() -> before(request.replica()).flatMap(process -> successorFault(request, process)))
                .or(() -> limitFault(request));
    }

    private Optional<BrokerProcess> before(Replica replica) {
        return Optional.ofNullable(brokers.get(replica.broker())).map(broker -> broker.processes.get(replica.id()));
    }

    private Optional<Response> nameFault(Replica replica) {
        boolean areNames = Stream.of(replica.broker(), replica.cluster())
                .allMatch(name -> NAME.matcher(name).matches());
        if (!areNames) return invalid("broker and cluster names must have 1 to 255 printable characters and no spaces");
        if (config.shards().contains(replica.broker()))
            return invalid("this cluster already has a broker name " + replica.broker()
                    + ": rename it in one of the two clusters (groups, brokerName)");
        return Optional.empty();
    }

    /// Returns an error if the request would replace a process at another address that has a newer state version.
    private static Optional<Response> successorFault(RegisterBroker request, BrokerProcess before) {
        boolean isEarlier =
                before.version().stateVersion() > request.topics().version().stateVersion();
        if (isAt(request.replica(), before) || !isEarlier) return Optional.empty();
        return invalid("another broker has replaced " + request.replica().address() + ": " + before.address());
    }

    private Optional<Response> limitFault(RegisterBroker request) {
        var name = request.replica().broker();
        var reported = request.topics().topics();
        boolean isNew = before(request.replica()).isEmpty();
        // A single-topic update from an unknown broker, which will report all its topics within half a minute.
        if (isNew && reported.size() == 1)
            return invalid(
                    "broker " + name + " is not registered yet: a registration with a single topic is not sufficient");
        int max = config.limits().count(Limit.MAX_FOREIGN_BROKERS);
        if (isNew && processCount() >= max)
            return invalid("the maximum of " + max + " foreign brokers is reached: max-foreign-brokers");
        var known = Optional.ofNullable(brokers.get(name));
        long added = known.map(broker -> broker.countNew(reported)).orElse((long) reported.size());
        if (topicCount() + added > maxTopics())
            return invalid("foreign brokers would have more than " + maxTopics()
                    + " topics, counted once per broker name: max-foreign-topics");
        return Optional.empty();
    }

    private static Optional<Response> invalid(String why) {
        return Optional.of(Response.reject(ResponseCode.SYSTEM_ERROR, why));
    }

    int processCount() {
        return brokers.values().stream()
                .mapToInt(broker -> broker.processes.size())
                .sum();
    }

    private int topicCount() {
        return brokers.values().stream()
                .mapToInt(broker -> broker.topics.size())
                .sum();
    }

    /// Returns the master of a broker name, whose addresses its slaves need.
    Optional<BrokerProcess> master(String broker) {
        return Optional.ofNullable(brokers.get(broker)).map(known -> known.processes.get(0L));
    }

    /// Returns the data version that the process last registered, or empty if it is not registered. Also counts as
    /// a heartbeat.
    Optional<DataVersion> version(Replica replica) {
        touch(replica.broker(), replica.address());
        return Optional.ofNullable(brokers.get(replica.broker())).stream()
                .flatMap(broker -> broker.processes.values().stream())
                .filter(process -> isAt(replica, process))
                .map(BrokerProcess::version)
                .findFirst();
    }

    /// Records a heartbeat of the process at this address, which postpones its expiry.
    void touch(String broker, String address) {
        var known = brokers.get(broker);
        if (known == null) return;
        known.processes.replaceAll(
                (_, process) -> process.address().equals(address) ? process.alive(clock.nanos()) : process);
    }

    void unregister(Replica replica) {
        var known = brokers.get(replica.broker());
        if (known == null) return;
        known.removeProcesses(process -> isAt(replica, process));
        if (known.processes.isEmpty()) {
            brokers.remove(replica.broker());
            expected.remove(replica.broker());
        }
        account();
    }

    /// Forgets processes that were silent for too long, and returns the broker names that have lost one.
    List<String> expire() {
        long now = clock.nanos();
        return lose(process -> now - process.aliveUntilNanos() >= 0);
    }

    /// Removes the processes that registered over a closed connection, and returns the broker names that have lost
    /// one.
    List<String> closed(Connection connection) {
        return lose(process -> process.connection().equals(connection));
    }

    private List<String> lose(Predicate<BrokerProcess> gone) {
        var lost = new ArrayList<String>();
        for (var broker : brokers.values()) if (broker.removeProcesses(gone)) lost.add(broker.name);
        brokers.values().removeIf(broker -> broker.processes.isEmpty());
        account();
        return lost;
    }

    /// Sets a topic's queues on several brokers at once. Unregistered brokers are ignored.
    void setQueues(String topic, List<QueueCounts> queues) {
        for (var counts : queues) {
            var broker = brokers.get(counts.brokerName());
            if (broker != null && (broker.topics.containsKey(topic) || hasRoomFor(topic))) {
                broker.put(topic, counts);
                account();
            }
        }
    }

    private boolean hasRoomFor(String topic) {
        return topicCount() < maxTopics() && memory.hasRoom(ForeignBroker.bytes(topic));
    }

    private int maxTopics() {
        return config.limits().count(Limit.MAX_FOREIGN_TOPICS);
    }

    /// Removes the topic from the routes until a broker reports a change. Without a cluster, applies to all
    /// clusters.
    public void deleteTopic(String topic, Optional<String> cluster) {
        for (var broker : brokers.values())
            if (cluster.isEmpty() || cluster.get().equals(broker.cluster)) broker.remove(topic);
        account();
    }

    public Set<String> names() {
        return Collections.unmodifiableSet(brokers.keySet());
    }

    public List<BrokerAddresses> addresses() {
        return brokers.values().stream().map(ForeignBroker::addresses).toList();
    }

    /// Returns the addresses of the brokers that host these queues.
    public List<BrokerAddresses> addresses(List<QueueCounts> queues) {
        return queues.stream()
                .flatMap(counts -> Optional.ofNullable(brokers.get(counts.brokerName())).stream())
                .map(ForeignBroker::addresses)
                .toList();
    }

    /// Returns the topic's queues on each broker name that has it.
    public List<QueueCounts> queues(String topic) {
        return brokers.values().stream()
                .flatMap(broker -> Optional.ofNullable(broker.topics.get(topic)).stream())
                .toList();
    }

    /// Returns the number of topics on a broker name, or 0 if the name is unknown.
    public int topicCount(String broker) {
        var known = brokers.get(broker);
        return known == null ? 0 : known.topics.size();
    }

    /// Returns the topics of a cluster, or of all clusters if `cluster` is empty.
    public SortedSet<String> topics(Optional<String> cluster) {
        var topics = new TreeSet<String>();
        for (var broker : brokers.values())
            if (cluster.isEmpty() || cluster.get().equals(broker.cluster)) topics.addAll(broker.topics.keySet());
        return topics;
    }

    /// Returns the system topics: RocketMQ has one named after each cluster and each broker.
    public SortedSet<String> systemTopics() {
        var names = new TreeSet<>(brokers.keySet());
        for (var broker : brokers.values()) names.add(broker.cluster);
        return names;
    }
}
