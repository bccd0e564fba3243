// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.tools.wire.ClientTls;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The client files of a cluster with users or TLS: one with its first user, and one with the issuer of its
/// certificate. Both are in the same directory as the nodes' own files.
public record ClusterSecurity(Path directory, Optional<Path> user, Optional<Path> issuer) {
    public static final ClusterSecurity NONE = new ClusterSecurity(Path.of(""), Optional.empty(), Optional.empty());

    private static final String USER = "admin.yml";
    private static final String ISSUER = "ca.pem";
    private static final String NODE = "node";
    private static final int SECRET_BYTES = 24;
    private static final int DAYS = 3_650;
    private static final Duration ISSUED_WITHIN = Duration.ofSeconds(60);

    /// The requested security features: authentication (`users`), and TLS on all connections.
    public record Options(boolean users, boolean tls) {}

    /// Returns the security files that already exist in `directory`.
    public static ClusterSecurity in(Path directory) {
        return new ClusterSecurity(
                directory,
                Optional.of(directory.resolve(USER)).filter(Files::exists),
                Optional.of(directory.resolve(ISSUER)).filter(_ -> isIssued(directory)));
    }

    /// Creates the credentials and TLS certificate that `options` requests, unless they exist in `directory`.
    /// Existing files are used even if they are not requested, so that a restarted cluster stays secured.
    public static ClusterSecurity in(Path directory, Options options, NodeCommand command)
            throws ClusterException, InterruptedException {
        var user = directory.resolve(USER);
        try {
            if (options.users() || options.tls()) Files.createDirectories(directory);
            if (options.users() && !Files.exists(user)) writeUser(user);
            if (options.tls() && !isIssued(directory)) issue(directory, command);
        } catch (IOException e) {
            throw new ClusterException(
                    directory + " cannot be written: " + e.getMessage(), "choose another directory with --data DIR", e);
        }
        return in(directory);
    }

    private static void writeUser(Path file) throws IOException {
        var unfinished = file.resolveSibling(USER + ".new");
        var secret = ClusterDirectory.randomHex(SECRET_BYTES);
        ClusterDirectory.writePrivately(unfinished, "accessKey: admin\nsecretKey: " + secret + "\n");
        Files.move(unfinished, file);
    }

    private static void issue(Path directory, NodeCommand command)
            throws IOException, ClusterException, InterruptedException {
        var hosts = "localhost," + NodePlan.HOST;
        var line = command.line(
                "cert", "create", NODE, "--host", hosts, "--days", "" + DAYS, "--directory", directory.toString());
        var issued = ShortProcess.run(line, ISSUED_WITHIN);
        if (!issued.succeeded())
            throw new ClusterException(
                    "the certificate could not be issued: " + issued.output(), "start it without --tls");
    }

    private static boolean isIssued(Path directory) {
        return Files.exists(certificate(directory)) && Files.exists(key(directory));
    }

    private static Path certificate(Path directory) {
        return directory.resolve(NODE + ".pem");
    }

    private static Path key(Path directory) {
        return directory.resolve(NODE + "-key.pem");
    }

    /// Returns a suffix for the cluster's description, such as `, users and TLS`.
    public String describe() {
        if (user.isPresent()) return issuer.isPresent() ? ", users and TLS" : ", users";
        return issuer.isPresent() ? ", TLS" : "";
    }

    /// Returns the shell `export` command that gives `trijet` commands and `mqadmin` access to the cluster; empty
    /// without users and TLS.
    public String exports() {
        var text = new StringBuilder();
        user.ifPresent(file ->
                text.append(" TRIJET_CREDENTIALS='").append(absolute(file)).append("'"));
        issuer.ifPresent(file ->
                text.append(" TRIJET_TLS_TRUST='").append(absolute(file)).append("'"));
        return text.isEmpty() ? "" : "export" + text;
    }

    /// Returns the node settings that enable authentication and TLS.
    public Map<String, String> settings() {
        var settings = new TreeMap<String, String>();
        user.ifPresent(file -> {
            settings.put("authentication", "enforcing");
            settings.put("first-user-file", absolute(file));
        });
        if (issuer.isPresent()) {
            settings.put("tls", "enforcing");
            settings.put("tls-certificate", absolute(certificate(directory)));
            settings.put("tls-key", absolute(key(directory)));
        }
        return settings;
    }

    private static String absolute(Path file) {
        return file.toAbsolutePath().toString();
    }

    /// Configures this process to sign and encrypt its requests as the cluster requires. Call it before the first
    /// connection.
    public void use() throws ClusterException {
        user.ifPresent(OwnCredentials::use);
        try {
            if (issuer.isPresent()) ClientTls.trust(issuer.get());
        } catch (IOException e) {
            throw new ClusterException(
                    String.valueOf(e.getMessage()), "delete " + directory + " to generate new ones", e);
        }
    }
}
