// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.ledger;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One producer or consumer group of an application. `name` is the group's name.
///
/// A producer has `threadCount` threads, each of which sends one message at a time, and pauses after each. A consumer
/// that `isFiltered` does not subscribe to `MessageTag.UNWANTED`. A remoting consumer subscribes to `topics`, of
/// which only `topic` may get messages.
public record ClientRole(
        String name,
        ClientLibrary library,
        ClientKind kind,
        String topic,
        List<String> topics,
        boolean isFiltered,
        int threadCount,
        Duration pause) {
    /// The `max-retries` of the groups. Remoting push consumers follow their own default instead.
    public static final int MAX_RETRIES = 5;
    /// The `retry-delays` of the groups, which equals the pause of an ordered remoting consumer after a failure.
    public static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final int REMOTING_MAX_RETRIES = 16;
    private static final Duration POP_RETRY_DELAY = Duration.ofSeconds(10);
    /// The invisible time that a simple consumer chooses. It has no default.
    public static final Duration SIMPLE_INVISIBLE_TIME = Duration.ofSeconds(10);

    public static ClientRole consumer(ClientLibrary library, ClientKind kind, String topic) {
        return new ClientRole(
                name(library, kind, topic), library, kind, topic, List.of(topic), false, 0, Duration.ZERO);
    }

    public static ClientRole producer(
            ClientLibrary library, ClientKind kind, String topic, int threadCount, Duration pause) {
        return new ClientRole(
                name(library, kind, topic), library, kind, topic, List.of(topic), false, threadCount, pause);
    }

    private static String name(ClientLibrary library, ClientKind kind, String topic) {
        return topic + "-"
                + (library.name().replace("_", "") + "-" + kind)
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
    }

    public ClientRole filtered() {
        return new ClientRole(name, library, kind, topic, topics, true, threadCount, pause);
    }

    /// Returns a role that differs only in its name, which ends with `number`.
    public ClientRole numbered(int number) {
        return new ClientRole(name + "-" + number, library, kind, topic, topics, isFiltered, threadCount, pause);
    }

    /// Returns the same group in a process with other subscriptions.
    public ClientRole subscribedTo(List<String> others) {
        return new ClientRole(name, library, kind, topic, others, isFiltered, threadCount, pause);
    }

    /// Returns the library and the kind, such as `Java 4.9 lite pull`.
    public String client() {
        return library.title() + " " + kind.title();
    }

    public boolean wants(MessageTag tag) {
        return !isFiltered || tag != MessageTag.UNWANTED;
    }

    /// Returns the tag expression of a consumer's subscription.
    public String filter() {
        if (!isFiltered) return "*";
        return Stream.of(MessageTag.values())
                .filter(this::wants)
                .map(MessageTag::name)
                .collect(Collectors.joining("||"));
    }

    /// Returns whether the listener fails at the given attempt, counted from 1. Broadcasting and lite pull consumers
    /// never fail, because nothing would deliver their message again.
    public boolean fails(MessageTag tag, int attempt) {
        if (kind == ClientKind.BROADCASTING || kind == ClientKind.LITE_PULL) return false;
        return deadLetters(tag) || (attempt == 1 && (tag == MessageTag.FLAKY || tag == MessageTag.POISON));
    }

    /// Returns whether messages with this tag must end as dead letters of the group.
    public boolean deadLetters(MessageTag tag) {
        return tag == MessageTag.POISON && kind == ClientKind.PUSH;
    }

    /// Returns the attempt after which a failing message becomes a dead letter.
    public int lastAttempt() {
        return 1 + (library == ClientLibrary.GRPC ? MAX_RETRIES : REMOTING_MAX_RETRIES);
    }

    /// Returns the time between a failure and the next attempt. The remoting client chooses it for POP.
    public Duration retryDelay() {
        return kind == ClientKind.POP ? POP_RETRY_DELAY : RETRY_DELAY;
    }

    /// Returns the role as one line, which `parse` reads.
    public String toLine() {
        return Stream.of(name, library, kind, topic, String.join(",", topics), isFiltered, threadCount, pause)
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    public static ClientRole parse(String line) {
        var words = line.split(" ", -1);
        return new ClientRole(
                words[0],
                ClientLibrary.valueOf(words[1]),
                ClientKind.valueOf(words[2]),
                words[3],
                List.of(words[4].split(",", -1)),
                Boolean.parseBoolean(words[5]),
                Integer.parseInt(words[6]),
                Duration.parse(words[7]));
    }
}
