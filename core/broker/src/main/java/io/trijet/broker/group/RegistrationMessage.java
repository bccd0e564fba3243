// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.access.Signer;
import io.trijet.dispatch.client.Client;
import io.trijet.environment.Address;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Messages between nodes about their registered clients, as JSON: a client is encoded as its own heartbeat.
///
/// `boot` identifies the sending process and `sequence` counts its updates; a node that detects a gap requests the full
/// state. Earlier versions ignore a client's `user`, `secretId` and `sharedPort`, and do not send them.
record RegistrationMessage(Kind kind, long boot, long sequence, int part, int parts, List<Entry> entries) {
    enum Kind {
        /// Announces the sender's current sequence number.
        HEAD,
        /// Requests the full state.
        ASK,
        /// Carries one part of the full state.
        WHOLE,
        /// Carries the changes since the previous sequence number.
        CHANGE
    }

    /// A registration, identified by the name of its connection. An empty `client` means that it was removed.
    record Entry(String connection, Optional<Client> client) {}

    RegistrationMessage {
        entries = List.copyOf(entries);
    }

    static RegistrationMessage of(Kind kind, long boot, long sequence) {
        return new RegistrationMessage(kind, boot, sequence, 0, 1, List.of());
    }

    MemorySegment encode() {
        var list = new ArrayList<JsonValue>();
        for (var entry : entries) list.add(toJson(entry));
        return Json.writeBytes(JsonObject.builder()
                .put("kind", kind.name())
                .put("boot", boot)
                .put("sequence", sequence)
                .put("part", part)
                .put("parts", parts)
                .put("clients", JsonValue.Array.of(list))
                .build());
    }

    /// Decodes a message; returns empty if it is malformed.
    static Optional<RegistrationMessage> decode(MemorySegment bytes) {
        try {
            var object = Json.readObject(bytes);
            var entries = new ArrayList<Entry>();
            for (var entry : object.objects("clients")) entries.add(fromJson(entry));
            return Optional.of(new RegistrationMessage(
                    Kind.valueOf(object.requiredText("kind")),
                    object.number("boot", 0),
                    object.number("sequence", 0),
                    object.integer("part", 0),
                    object.integer("parts", 1),
                    entries));
        } catch (MalformedJsonException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns the approximate encoded size of an entry.
    static int size(Entry entry) {
        return Json.write(toJson(entry)).length();
    }

    /// Returns whether a message with these entries is within the receiver's limits for JSON, which count bytes and
    /// values. `size` is the sum of their sizes, which count characters.
    static boolean fits(List<Entry> entries, int size) {
        if (size <= Json.MAX_VALUES) return true;
        var longest = new RegistrationMessage(
                Kind.CHANGE, Long.MIN_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, entries);
        return decode(longest.encode()).isPresent();
    }

    private static JsonObject toJson(Entry entry) {
        var json = JsonObject.builder().put("connection", entry.connection);
        entry.client.ifPresent(client -> json.put("address", client.address().toString())
                .put("language", client.language().name())
                .put("version", client.version())
                .put("heartbeat", heartbeat(client).toJson()));
        entry.client
                .flatMap(Client::signer)
                .ifPresent(signer -> json.put("user", signer.user()).put("secretId", signer.secretId()));
        entry.client
                .filter(client -> client.sharedPort() != 0)
                .ifPresent(client -> json.put("sharedPort", client.sharedPort()));
        return json.build();
    }

    private static Heartbeat heartbeat(Client client) {
        return new Heartbeat(
                client.id(),
                List.copyOf(client.producerGroups()),
                List.copyOf(client.memberships().values()),
                0,
                false);
    }

    private static Entry fromJson(JsonObject json) {
        var signer = json.get("user").map(_ -> new Signer(json.text("user", ""), json.integer("secretId", 0)));
        var client = json.get("heartbeat")
                .map(heartbeat -> Client.of(
                                Heartbeat.fromJson(heartbeat),
                                Address.parse(json.requiredText("address")),
                                Language.valueOf(json.requiredText("language")),
                                json.integer("version", 0))
                        .signedBy(signer)
                        .sharingIdAt(json.integer("sharedPort", 0)));
        return new Entry(json.requiredText("connection"), client);
    }
}
