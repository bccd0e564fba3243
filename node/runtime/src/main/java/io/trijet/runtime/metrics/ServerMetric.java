// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.metrics;

import io.trijet.environment.Metric;

/// Metrics of the client and member sockets.
public enum ServerMetric implements Metric {
    CLIENT_CONNECTIONS(Kind.GAUGE, Unit.COUNT, "Open client connections."),
    CLIENT_CONNECTIONS_REFUSED(Unit.COUNT, "Client connections rejected at the limit."),
    CLIENT_FRAMES(Unit.COUNT, "Frames received from clients."),
    CLIENT_BYTES_RECEIVED(Unit.BYTES, "Bytes received from clients."),
    CLIENT_FRAMES_MALFORMED(Unit.COUNT, "Client connections closed: malformed frame."),
    CLIENT_FRAMES_REFUSED(Unit.COUNT, "Frames rejected: oversized or invalid header."),
    CLIENT_PROXY_HEADERS_REFUSED(Unit.COUNT, "Connections from proxy-protocol-from closed: no PROXY header."),
    CLIENT_TLS_REFUSED(Unit.COUNT, "Client connections closed: TLS is disabled."),
    CLIENT_TLS_FAILED(Unit.COUNT, "Failed client TLS handshakes."),
    CLIENT_PLAIN_ACCEPTED(Unit.COUNT, "Plaintext connections accepted while TLS is enabled."),
    CLIENT_PLAIN_REFUSED(Unit.COUNT, "Plaintext client connections rejected."),
    TLS_CERTIFICATE_EXPIRY(Kind.GAUGE, Unit.NANOS, "Unix time when the TLS certificate expires."),
    TLS_CERTIFICATE_RENEWAL(Kind.GAUGE, Unit.NANOS, "Unix time when the TLS certificate needs renewal."),
    LAST_DISK_FAILURE(Kind.GAUGE, Unit.NANOS, "Unix time of the last exit on a disk error; 0 after a clean shutdown."),
    LAST_OTHER_FAILURE(
            Kind.GAUGE, Unit.NANOS, "Unix time of the last other failure, crash or kill; 0 after a clean shutdown."),
    CLIENT_FRAMES_SLOW(Unit.COUNT, "Client connections closed: frame timeout."),
    CLIENT_INBOUND_FULL(Unit.COUNT, "Client connections closed: incomplete frames used too much memory."),
    CLIENT_IDLE_CLOSED(Unit.COUNT, "Idle client connections closed."),
    CLIENT_STALLED_CLOSED(Unit.COUNT, "Client connections closed: responses not read."),
    CLIENTS_SHUT_OUT(Unit.COUNT, "Client connections closed while trijet_doors_open is 0."),
    CLIENT_PORTS_NOT_OPENED(Unit.COUNT, "Failures to reopen a client port: already in use."),
    EVENT_LOOPS_BLOCKED(Unit.COUNT, "Event loop stalls, for example on a hung disk."),
    LONGEST_TASK_NANOS(Kind.GAUGE, Unit.NANOS, "Longest event loop task of the last minute."),
    COLD_READ_CLIENT_NANOS(Kind.HISTOGRAM, Unit.NANOS, "Waits of clients for uncached data."),
    COLD_READ_BACKGROUND_NANOS(Kind.HISTOGRAM, Unit.NANOS, "Waits of background work for uncached data."),
    COLD_READ_BYTES(Unit.BYTES, "Bytes read by I/O threads."),
    COLD_READS_QUEUED(Kind.GAUGE, Unit.COUNT, "Reads waiting for an I/O thread."),
    COLD_READS_BLOCKING(Unit.COUNT, "Uncached reads on an event loop after loading failed."),
    CLIENT_READING_PAUSED(Unit.COUNT, "Times backpressure paused reading from a client."),
    GRPC_CALLS_BUSY(Unit.COUNT, "gRPC calls rejected: memory limit reached."),
    REQUESTS_FAILED(Unit.COUNT, "Internal errors in requests of any protocol; see the log."),
    REGISTRATIONS_FAILED(Unit.COUNT, "Failed registrations with register-with name servers."),
    ARCHIVE_CALLS_FAILED(Unit.COUNT, "Failed archive calls."),
    HTTP_CONNECTIONS_SLOW(Unit.COUNT, "HTTP connections closed: slow caller, or all connections in use."),
    HTTP_LOGINS_FAILED(Unit.COUNT, "Failed OpenID Connect logins and rejected tokens."),
    MEMBER_CONNECTIONS(Kind.GAUGE, Unit.COUNT, "Connected members."),
    MEMBER_HANDSHAKES_REFUSED(Unit.COUNT, "Member connections that failed authentication."),
    MEMBER_FRAMES_REFUSED(Unit.COUNT, "Member connections closed: corrupt, replayed or oversized frame."),
    MEMBER_CONNECTIONS_REPLACED(Unit.COUNT, "Member connections replaced by newer ones."),
    MEMBER_CONNECTIONS_SILENT(Unit.COUNT, "Silent member connections closed."),
    MEMBER_MESSAGES_DROPPED(Unit.COUNT, "Peer messages dropped: disconnected or queue full."),
    MEMBER_MESSAGES_UNHEARD(Unit.COUNT, "Peer messages on a channel without a receiver."),
    MEMBER_MESSAGES_SENT(Unit.COUNT, "Peer messages sent."),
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
