// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.ledger;

/// The ways in which an application uses a client library.
public enum ClientKind {
    PRODUCER("producer"),
    ORDERED_PRODUCER("ordered producer"),
    TRANSACTION_PRODUCER("transaction producer"),
    DELAY_PRODUCER("delay producer"),
    PUSH("push"),
    ORDERED("ordered"),
    BROADCASTING("broadcasting"),
    LITE_PULL("lite pull"),
    POP("POP"),
    SIMPLE("simple");

    private final String title;

    ClientKind(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    public boolean isProducer() {
        return switch (this) {
            case PRODUCER, ORDERED_PRODUCER, TRANSACTION_PRODUCER, DELAY_PRODUCER -> true;
            case PUSH, ORDERED, BROADCASTING, LITE_PULL, POP, SIMPLE -> false;
        };
    }
}
