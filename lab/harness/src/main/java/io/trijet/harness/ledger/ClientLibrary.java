// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.ledger;

/// The official Java client libraries that applications use.
public enum ClientLibrary {
    /// The remoting client of RocketMQ 4.9, which needs a process with a class path of its own.
    JAVA_4("Java 4.9"),
    /// The remoting client that this project pins.
    JAVA_5("Java 5.x"),
    GRPC("version 5");

    private final String title;

    ClientLibrary(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }
}
