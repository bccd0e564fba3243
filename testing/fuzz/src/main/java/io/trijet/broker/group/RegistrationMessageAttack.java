// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.Client;
import io.trijet.environment.Address;
import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.fuzz.input.RequestInputs;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Fuzzes the client registration messages between members. A decoded message must survive an encode and decode round
/// trip unchanged.
public final class RegistrationMessageAttack implements FuzzTarget {
    @Override
    public void attack(byte[] input) {
        var message = RegistrationMessage.decode(MemorySegment.ofArray(input));
        if (message.isEmpty()) return;
        var again = RegistrationMessage.decode(message.get().encode());
        if (!again.equals(message))
            throw new AssertionError("decoded " + message + ", but the round trip gave " + again);
    }

    @Override
    public List<byte[]> seeds() {
        var heartbeat = Heartbeat.fromJson(
                Json.read(MemorySegment.ofArray(RequestInputs.HEARTBEAT.getBytes(StandardCharsets.UTF_8))));
        var client = Client.of(heartbeat, new Address("10.0.0.1", 7), Language.JAVA, 495);
        var entries = List.of(
                new RegistrationMessage.Entry("1", Optional.of(client)),
                new RegistrationMessage.Entry("2", Optional.empty()));
        return List.of(
                RegistrationMessage.of(RegistrationMessage.Kind.HEAD, 5, 9)
                        .encode()
                        .toArray(ValueLayout.JAVA_BYTE),
                new RegistrationMessage(RegistrationMessage.Kind.WHOLE, 5, 9, 1, 2, entries)
                        .encode()
                        .toArray(ValueLayout.JAVA_BYTE));
    }
}
