// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.name.Language;

/// The remoting client libraries whose habits the simulator mimics. The habits come from their sources.
enum RemotingLibrary {
    JAVA_4_9(Language.JAVA, 409),
    JAVA_5_5(Language.JAVA, FrameCodec.VERSION),
    /// `rocketmq-client-go` 2.1.2.
    GO(Language.GO, 317),
    /// `rocketmq-client-cpp`, which the older Python and Node.js clients wrap.
    CPP(Language.CPP, 333);

    final Language language;
    /// The number in the header of each request (RocketMQ: `MQVersion`).
    final int code;

    RemotingLibrary(Language language, int code) {
        this.language = language;
        this.code = code;
    }

    /// Returns true if the client fails its pending requests when its peer closes the connection normally.
    boolean noticesClose() {
        return this == JAVA_5_5;
    }

    /// Returns true if the client fails its pending requests when the connection is reset, or it closes it itself.
    boolean noticesErrors() {
        return language == Language.JAVA;
    }

    /// Returns true if the client closes the connection when a request for which a thread waits has timed out.
    boolean closesAtTimeout() {
        return this != GO;
    }

    boolean followsGoAway() {
        return this == JAVA_5_5;
    }

    /// Returns true if the client sends a heartbeat on each new connection, and then rebalances.
    boolean greetsNewConnections() {
        return this == JAVA_5_5;
    }

    /// Returns true if the client rebalances at most once a second, but every second until it has all of its
    /// queues, and waits half a second before the first pull.
    boolean pacesRebalances() {
        return this == JAVA_5_5;
    }

    /// Returns true if the client sends a heartbeat when a rebalance has changed its queues.
    boolean announcesRebalances() {
        return this != CPP;
    }

    /// Returns true if the client often omits that heartbeat, because it still greets a new connection.
    boolean skipsHeartbeats() {
        return greetsNewConnections();
    }

    /// Returns true if a push consumer takes a queue anew at once when the broker has rejected its offset.
    boolean rebalancesAtMovedOffset() {
        return this == JAVA_5_5;
    }

    /// Returns true if a push consumer keeps its queue when the broker has rejected its offset, and pulls on.
    boolean pullsOnAtMovedOffset() {
        return this == CPP;
    }

    /// Returns true if the client takes any error of an offset query to mean that its group has no offset.
    boolean takesErrorsForNoOffset() {
        return this == JAVA_4_9 || this == CPP;
    }

    /// Returns true if the client takes any response to a send-back for success.
    boolean ignoresSendBackErrors() {
        return this == GO;
    }

    /// Returns true if the client sends a failed message to the retry topic itself when its send-back has failed.
    boolean resendsFailedMessages() {
        return language == Language.JAVA;
    }

    boolean hasSqlFilters() {
        return this != CPP;
    }

    /// Returns true if requests name their broker. Otherwise only the port identifies it, as in early releases of
    /// 4.9.
    boolean namesBroker() {
        return this == JAVA_5_5 || this == GO;
    }

    /// Returns the request without the fields that this library does not send.
    SimulatedClient.RequestSpec adapted(SimulatedClient.RequestSpec request) {
        if (namesBroker()) return request;
        var fields =
                Fields.builder().addAllExcept(request.fields(), "bname", "n").build();
        return new SimulatedClient.RequestSpec(request.code(), fields, request.body(), request.timeoutNanos());
    }
}
