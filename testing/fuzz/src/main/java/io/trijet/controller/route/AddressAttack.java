// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.environment.Address;
import io.trijet.fuzz.input.CodecAttack;
import io.trijet.fuzz.input.FuzzTarget;
import java.util.List;
import java.util.Optional;

/// Fuzzes the messages in which members advertise their client addresses to each other.
public final class AddressAttack {
    private AddressAttack() {}

    public static FuzzTarget create() {
        var addresses = List.of(Address.parse("10.0.0.1:10911"), Address.parse("[::1]:11011"));
        return new CodecAttack<>(
                AddressMessage::decode,
                AddressMessage::encode,
                List.of(
                        new AddressMessage(true, addresses, Optional.of(Address.parse("10.0.0.1:8081"))),
                        new AddressMessage(false, List.of(), Optional.empty())));
    }
}
