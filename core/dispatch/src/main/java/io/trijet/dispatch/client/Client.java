// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.dispatch.access.Signer;
import io.trijet.environment.Address;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.name.Language;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// One registered client, as its latest heartbeat described it: its producer groups, and its membership in each
/// consumer group, by group name. Every heartbeat carries the full state. It has a `signer` if its node enforces
/// authentication and reports who signed that heartbeat.
///
/// `sharedPort` is the port of its node at which another process has used the same id, or 0.
public record Client(
        String id,
        Address address,
        Language language,
        int version,
        SortedSet<String> producerGroups,
        SortedMap<String, ConsumerRegistration> memberships,
        Optional<Signer> signer,
        int sharedPort) {
    private static final int BYTES_OF_A_RECORD = 100;
    private static final int BYTES_OF_AN_ENTRY = 50;

    /// Wraps the collections without copying them, so that registrations can share them.
    public Client {
        producerGroups = Collections.unmodifiableSortedSet(producerGroups);
        memberships = Collections.unmodifiableSortedMap(memberships);
    }

    /// Creates a client from its heartbeat. Subscriptions are sorted, so that equivalent heartbeats yield equal
    /// clients.
    public static Client of(Heartbeat heartbeat, Address address, Language language, int version) {
        var memberships = new TreeMap<String, ConsumerRegistration>();
        for (var consumer : heartbeat.consumers()) {
            memberships.put(consumer.group(), sorted(consumer));
        }
        var producerGroups = new TreeSet<>(heartbeat.producerGroups());
        return new Client(
                heartbeat.clientId(), address, language, version, producerGroups, memberships, Optional.empty(), 0);
    }

    public Client signedBy(Optional<Signer> other) {
        return new Client(id, address, language, version, producerGroups, memberships, other, sharedPort);
    }

    public Client sharingIdAt(int port) {
        return new Client(id, address, language, version, producerGroups, memberships, signer, port);
    }

    Client withoutProducerGroup(String group) {
        var others = new TreeSet<>(producerGroups);
        others.remove(group);
        return new Client(id, address, language, version, others, memberships, signer, sharedPort);
    }

    public Client withoutMembership(String group) {
        var others = new TreeMap<>(memberships);
        others.remove(group);
        return withMemberships(others);
    }

    Client withMemberships(SortedMap<String, ConsumerRegistration> others) {
        return new Client(id, address, language, version, producerGroups, others, signer, sharedPort);
    }

    /// Returns this client restricted to the groups and topics that `known` also has.
    public Client limitedTo(Client known) {
        var producers = new TreeSet<>(producerGroups);
        producers.retainAll(known.producerGroups);
        var consumers = new TreeMap<String, ConsumerRegistration>();
        memberships.forEach((group, membership) -> {
            var before = known.memberships.get(group);
            if (before != null) consumers.put(group, withTopicsOf(before, membership));
        });
        return withGroups(producers, consumers);
    }

    private static ConsumerRegistration withTopicsOf(ConsumerRegistration known, ConsumerRegistration consumer) {
        var topics = known.subscriptions().stream().map(Subscription::topic).collect(Collectors.toSet());
        var subscriptions = consumer.subscriptions().stream()
                .filter(subscription -> topics.contains(subscription.topic()))
                .toList();
        return new ConsumerRegistration(
                consumer.group(), consumer.type(), consumer.model(), consumer.from(), subscriptions);
    }

    /// Returns the client's estimated heap size, which counts toward `max-registered-bytes`. Data shared with other
    /// clients is counted in full.
    long roughBytes() {
        long bytes = BYTES_OF_A_RECORD
                + bytes(id)
                + signer.map(known -> bytes(known.user())).orElse(0L);
        for (var group : producerGroups) bytes += bytes(group);
        for (var membership : memberships.values()) {
            bytes += BYTES_OF_A_RECORD + bytes(membership.group());
            for (var subscription : membership.subscriptions()) bytes += bytes(subscription);
        }
        return bytes;
    }

    private static long bytes(Subscription subscription) {
        long bytes = BYTES_OF_A_RECORD + bytes(subscription.topic()) + bytes(subscription.expression());
        for (var tag : subscription.tags()) bytes += bytes(tag);
        return bytes + BYTES_OF_AN_ENTRY * (long) subscription.tagHashes().size();
    }

    /// Estimates a string's heap size: at most two bytes per character, plus the entry that references it.
    private static long bytes(String text) {
        return BYTES_OF_AN_ENTRY + 2L * text.length();
    }

    Client withGroups(SortedSet<String> producers, SortedMap<String, ConsumerRegistration> consumers) {
        return new Client(id, address, language, version, producers, consumers, signer, sharedPort);
    }

    boolean isIdle() {
        return producerGroups.isEmpty() && memberships.isEmpty();
    }

    private static ConsumerRegistration sorted(ConsumerRegistration consumer) {
        var subscriptions = consumer.subscriptions().stream()
                .sorted(Comparator.comparing(Subscription::topic))
                .toList();
        return new ConsumerRegistration(
                consumer.group(), consumer.type(), consumer.model(), consumer.from(), subscriptions);
    }
}
