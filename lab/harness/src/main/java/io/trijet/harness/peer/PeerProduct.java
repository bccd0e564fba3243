// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// Another product whose brokers can be measured like Trijet's: its name, and which of its jars must be present. Maven
/// reads the rest from the resource `WORD-pom.xml`.
public enum PeerProduct implements MavenDownload {
    ROCKETMQ("Apache RocketMQ", "5.5.0", 102),
    KAFKA("Apache Kafka", "4.0.0", 40);

    private final String title;
    private final String version;
    private final int megabytes;

    PeerProduct(String title, String version, int megabytes) {
        this.title = title;
        this.version = version;
        this.megabytes = megabytes;
    }

    static Optional<PeerProduct> named(String word) {
        return Arrays.stream(values())
                .filter(product -> product.word().equals(word))
                .findFirst();
    }

    static String words() {
        return Arrays.stream(values()).map(PeerProduct::word).collect(Collectors.joining(" or "));
    }

    /// Returns the name used on the command line.
    @Override
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String title() {
        return title + " " + version;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public int megabytes() {
        return megabytes;
    }

    @Override
    public List<String> neededJars() {
        var artifacts = switch (this) {
            case ROCKETMQ -> List.of("rocketmq-namesrv", "rocketmq-broker", "rocketmq-proxy");
            case KAFKA -> List.of("kafka_2.13", "kafka-clients");
        };
        return artifacts.stream()
                .map(artifact -> artifact + "-" + version + ".jar")
                .toList();
    }
}
