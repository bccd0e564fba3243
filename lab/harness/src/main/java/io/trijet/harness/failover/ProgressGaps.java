// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import static io.trijet.harness.ledger.ClientLibrary.GRPC;
import static io.trijet.harness.ledger.ClientLibrary.JAVA_5;

import io.trijet.harness.evidence.Gaps;
import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the longest time without progress of a client on any one shard, between two times of the wall clock. Pure.
record ProgressGaps(ClientLedger ledger, List<String> brokerNames, long fromNanos, long toNanos) {
    /// An acknowledgement or a listener call.
    private record Step(String queue, long micros) {}

    /// Returns the gaps by the names that `allClients.longestGapMillis` has for the clients.
    Map<String, Long> longestMillis() {
        var gaps = new LinkedHashMap<String, Long>();
        gaps.put("ordered producer", longest(JAVA_5, ClientKind.ORDERED_PRODUCER));
        gaps.put("push consumer", longest(JAVA_5, ClientKind.PUSH));
        gaps.put("ordered consumer", longest(JAVA_5, ClientKind.ORDERED));
        gaps.put("POP consumer", longest(JAVA_5, ClientKind.POP));
        gaps.put("version 5 producer", longest(GRPC, ClientKind.PRODUCER));
        gaps.put("version 5 push consumer", longest(GRPC, ClientKind.PUSH));
        return gaps;
    }

    private long longest(ClientLibrary library, ClientKind kind) {
        return ledger.roles().stream()
                .filter(role -> role.library() == library && role.kind() == kind)
                .mapToLong(this::longest)
                .max()
                .orElseThrow();
    }

    /// The sends of an unordered producer are not split by shard, because the node chooses it.
    private long longest(ClientRole role) {
        var steps = role.kind().isProducer() ? acks(role) : calls(role);
        if (role.kind() == ClientKind.PRODUCER) return gap(steps.stream());
        return brokerNames.stream()
                .mapToLong(name -> gap(steps.stream().filter(step -> step.queue.startsWith(name + "/"))))
                .max()
                .orElseThrow();
    }

    private long gap(Stream<Step> steps) {
        return Gaps.longestMillis(steps.mapToLong(step -> step.micros * 1_000).toArray(), fromNanos, toNanos);
    }

    private List<Step> acks(ClientRole role) {
        return ledger.messages(role.topic()).stream()
                .filter(message -> message.producer().equals(role))
                .flatMap(message -> message.ack().stream())
                .map(ack -> new Step(ack.queue(), ack.micros()))
                .toList();
    }

    private List<Step> calls(ClientRole role) {
        return ledger.readers().stream()
                .filter(reader -> reader.role().equals(role))
                .flatMap(reader -> reader.receivedIds().stream().flatMap(id -> reader.calls(id).stream()))
                .map(call -> new Step(call.queue(), call.micros()))
                .toList();
    }
}
