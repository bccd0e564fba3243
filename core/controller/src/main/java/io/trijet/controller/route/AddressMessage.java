// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.environment.Address;
import io.trijet.protocol.HeapBytes;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A message with the client addresses of a member's shards, ordered by shard number. A request also asks the receiver
/// for its own.
///
/// UTF-8 text: `1` for a request or `0`, then a space and `host:port` for each shard. From feature level 4 on,
/// `grpc=host:port` follows if the member has a gRPC port.
record AddressMessage(boolean isRequest, List<Address> addresses, Optional<Address> grpc) {
    private static final String GRPC = "grpc=";
    private static final int MAX_BYTES = 16_384;

    AddressMessage {
        addresses = List.copyOf(addresses);
    }

    MemorySegment encode() {
        var text = new StringBuilder(isRequest ? "1" : "0");
        for (var address : addresses) text.append(' ').append(address);
        grpc.ifPresent(address -> text.append(' ').append(GRPC).append(address));
        return HeapBytes.of(text.toString());
    }

    /// Decodes a message; returns empty if it is malformed.
    static Optional<AddressMessage> decode(MemorySegment message) {
        if (message.byteSize() > MAX_BYTES) return Optional.empty();
        var words = HeapBytes.text(message).split(" ", -1);
        boolean isRequest = words[0].equals("1");
        if (!isRequest && !words[0].equals("0")) return Optional.empty();
        var addresses = new ArrayList<Address>();
        Optional<Address> grpc = Optional.empty();
        try {
            for (int i = 1; i < words.length; i++) {
                if (words[i].startsWith(GRPC)) grpc = Optional.of(Address.parse(words[i].substring(GRPC.length())));
                else addresses.add(Address.parse(words[i]));
            }
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        return Optional.of(new AddressMessage(isRequest, addresses, grpc));
    }
}
