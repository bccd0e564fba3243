// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.metrics;

import io.trijet.environment.Metric;

/// Metrics of the client and member sockets.
public enum ServerMetric implements Metric {
    CLIENT_CONNECTIONS(Kind.GAUGE, Unit.COUNT, "Open client connections."),
    CLIENT_CONNECTIONS_REFUSED(Unit.COUNT, "Client connections closed at once because the limit was reached."),
    CLIENT_FRAMES(Unit.COUNT, "Frames received from clients."),
    CLIENT_BYTES_RECEIVED(Unit.BYTES, "Bytes received from clients."),
    CLIENT_FRAMES_MALFORMED(Unit.COUNT, "Client connections closed because of bytes that are not a frame."),
    CLIENT_FRAMES_REFUSED(Unit.COUNT, "Frames refused because they were too large or had an invalid header."),
    CLIENT_PROXY_HEADERS_REFUSED(
            Unit.COUNT, "Connections from proxy-protocol-from closed because they had no PROXY header."),
    CLIENT_TLS_REFUSED(Unit.COUNT, "Client connections closed because they began with a TLS greeting."),
    CLIENT_TLS_FAILED(Unit.COUNT, "Client connections closed because the two ends did not agree on TLS."),
    CLIENT_PLAIN_ACCEPTED(Unit.COUNT, "Client connections in plain text, on a node that also speaks TLS."),
    CLIENT_PLAIN_REFUSED(Unit.COUNT, "Client connections closed because they were in plain text."),
    TLS_CERTIFICATE_EXPIRY(Kind.GAUGE, Unit.NANOS, "When the TLS certificate in use expires, as a Unix time."),
    TLS_CERTIFICATE_RENEWAL(
            Kind.GAUGE, Unit.NANOS, "From when on the TLS certificate in use should be replaced, as a Unix time."),
    LAST_DISK_FAILURE(
            Kind.GAUGE,
            Unit.NANOS,
            "When this node last ended because of its disk, as a Unix time; 0 if it did not since it was last stopped in order."),
    LAST_OTHER_FAILURE(
            Kind.GAUGE,
            Unit.NANOS,
            "When this node last failed, crashed or was killed, as a Unix time; 0 if it did not since it was last stopped in order."),
    CLIENT_FRAMES_SLOW(Unit.COUNT, "Client connections closed because a frame did not complete in time."),
    CLIENT_INBOUND_FULL(Unit.COUNT, "Client connections closed because unfinished frames held too much memory."),
    CLIENT_IDLE_CLOSED(Unit.COUNT, "Client connections closed because nothing went either way for too long."),
    CLIENT_STALLED_CLOSED(Unit.COUNT, "Client connections closed because the client did not read its answers."),
    CLIENTS_SHUT_OUT(Unit.COUNT, "Client connections closed because the node refused clients: see trijet_doors_open."),
    CLIENT_PORTS_NOT_OPENED(Unit.COUNT, "Times a port for clients could not be opened again because it was taken."),
    EVENT_LOOPS_BLOCKED(Unit.COUNT, "Times that an event loop was blocked, for example by a disk that hangs."),
    CLIENT_READING_PAUSED(Unit.COUNT, "Times that reading from a client stopped until it had read its answers."),
    GRPC_CALLS_BUSY(Unit.COUNT, "gRPC calls rejected because requests or answers held too much memory."),
    REQUESTS_FAILED(Unit.COUNT, "Requests of any protocol that failed with an internal error: see the log."),
    REGISTRATIONS_FAILED(
            Unit.COUNT, "Times that a name server of register-with was not reached, or refused a registration."),
    ARCHIVE_CALLS_FAILED(Unit.COUNT, "Calls to the archive that failed."),
    HTTP_CONNECTIONS_SLOW(
            Unit.COUNT, "HTTP connections closed because their callers were too slow or all connections were in use."),
    HTTP_LOGINS_FAILED(
            Unit.COUNT, "Log-ins at the OpenID Connect provider that failed, and its tokens that were rejected."),
    MEMBER_CONNECTIONS(Kind.GAUGE, Unit.COUNT, "Other members that this node is connected to."),
    MEMBER_HANDSHAKES_REFUSED(Unit.COUNT, "Connections to the member port that failed to authenticate."),
    MEMBER_FRAMES_REFUSED(Unit.COUNT, "Member connections closed because of a damaged, repeated or oversized frame."),
    MEMBER_CONNECTIONS_REPLACED(Unit.COUNT, "Member connections replaced by a newer one of the same member."),
    MEMBER_CONNECTIONS_SILENT(
            Unit.COUNT, "Member connections closed because nothing came from the member for too long."),
    MEMBER_MESSAGES_DROPPED(
            Unit.COUNT, "Messages to members dropped because there was no connection or too many were waiting."),
    MEMBER_MESSAGES_UNHEARD(Unit.COUNT, "Messages from members on a channel without a receiver."),
    MEMBER_BYTES_SENT(Unit.BYTES, "Message bytes sent to members."),
    MEMBER_BYTES_RECEIVED(Unit.BYTES, "Message bytes received from members.");

    @SuppressWarnings("ImmutableEnumChecker") // A record of constants.
    private final Definition definition;

    ServerMetric(Unit unit, String meaning) {
        this(Kind.COUNTER, unit, meaning);
    }

    ServerMetric(Kind kind, Unit unit, String meaning) {
        definition = new Definition(kind, unit, meaning);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
