// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The clients that can overload a cluster. Version 5 clients have no one-way send.
enum LoadKind {
    /// Threads that send synchronously with RocketMQ's official remoting producer, to a cluster that has just
    /// started.
    COLD,
    ASYNC,
    ONE_WAY,
    GRPC,
    LEAN,
    LEAN_ONE_WAY,
    LEAN_GRPC;

    static LoadKind parse(String word) {
        return Stream.of(values())
                .filter(kind -> kind.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown load '" + word + "': "
                        + Stream.of(values()).map(LoadKind::word).collect(Collectors.joining(", "))));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isGrpc() {
        return this == GRPC || this == LEAN_GRPC;
    }

    boolean isOneWay() {
        return this == ONE_WAY || this == LEAN_ONE_WAY;
    }

    boolean isLean() {
        return this == LEAN || this == LEAN_ONE_WAY || this == LEAN_GRPC;
    }
}
