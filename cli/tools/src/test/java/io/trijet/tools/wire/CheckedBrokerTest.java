// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.ApiTls;
import io.trijet.api.PemFile;
import io.trijet.protocol.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Check of brokers' certificates by a program that trusts one issuer.
final class CheckedBrokerTest {
    private static final String PASSWORD = "changeit";
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    private Path directory;

    private static String run(List<String> command, Map<String, String> environment)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(environment);
        var process = builder.start();
        var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }

    private static void keytool(Path store, String name, String... more) throws Exception {
        var command = new ArrayList<>(List.of(JAVA, "-m", "java.base/sun.security.tools.keytool.Main", "-genkeypair"));
        command.addAll(List.of("-alias", name, "-keyalg", "EC", "-dname", "CN=" + name, "-storetype", "PKCS12"));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", store.toString()));
        command.addAll(List.of(more));
        run(command, Map.of());
    }

    private static Path pem(Path file, String label, byte[] content) throws IOException {
        var text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
    }

    /// A store with its key. Its certificate lies beside it.
    private Path issuer(String name) throws Exception {
        var store = directory.resolve(name + ".p12");
        keytool(store, name, "-ext", "bc:c=ca:true");
        var certificate =
                KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()).getCertificate(name);
        pem(directory.resolve(name + ".pem"), "CERTIFICATE", certificate.getEncoded());
        return store;
    }

    /// A key with a certificate of this issuer.
    private static KeyStore issued(Path issuer, String host, String... validity) throws Exception {
        var store = Files.createTempFile(issuer.getParent(), "own", ".p12");
        Files.copy(issuer, store, StandardCopyOption.REPLACE_EXISTING);
        var signer = issuer.getFileName().toString().replace(".p12", "");
        var more = new ArrayList<>(List.of("-signer", signer, "-ext", "san=" + host));
        more.addAll(List.of(validity));
        keytool(store, "broker", more.toArray(String[]::new));
        var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        keys.deleteEntry(signer);
        return keys;
    }

    /// Accepts clients with a certificate of the issuer `own`, and others if `isOpen`.
    private AnsweringBroker broker(KeyStore keys, boolean isOpen) throws Exception {
        var factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(keys, PASSWORD.toCharArray());
        var issuers = PemFile.read(directory.resolve("own.pem")).certificates();
        var context = SSLContext.getInstance("TLS");
        context.init(factory.getKeyManagers(), ApiTls.trustManagers(issuers).getTrustManagers(), null);
        var door = (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        door.setNeedClientAuth(!isOpen);
        return new AnsweringBroker(door, _ -> Response.ok());
    }

    /// What the two clients of `TlsCalls` get from these brokers.
    private List<String> outcomes(List<String> options, Map<String, String> environment, AnsweringBroker... brokers)
            throws Exception {
        var command = new ArrayList<>(List.of(JAVA, "-XX:TieredStopAtLevel=1", "-Drocketmq.log.root=" + directory));
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), TlsCalls.class.getName()));
        for (var broker : brokers) command.add(broker.address());
        return run(command, environment).lines().toList();
    }

    /// From a right one, one whose certificate another issuer signed, an expired one, and one with another name.
    private List<String> outcomes(List<String> options, Map<String, String> environment) throws Exception {
        var own = issuer("own");
        try (var right = broker(issued(own, "ip:127.0.0.1"), true);
                var stranger = broker(issued(issuer("other"), "ip:127.0.0.1"), true);
                var expired = broker(issued(own, "ip:127.0.0.1", "-startdate", "-10d", "-validity", "5"), true);
                var misnamed = broker(issued(own, "dns:elsewhere"), true)) {
            return outcomes(options, environment, right, stranger, expired, misnamed);
        }
    }

    private Map<String, String> trust() {
        return Map.of("TRIJET_TLS_TRUST", directory.resolve("own.pem").toString());
    }

    @Test
    @Tag("long")
    void the_tools_talk_only_to_brokers_with_a_valid_certificate_of_the_issuer_they_trust() throws Exception {
        // The official client does not compare names.
        assertThat(outcomes(List.of(), trust()))
                .containsExactly("answered answered", "refused refused", "refused refused", "answered refused");
    }

    @Test
    @Tag("long")
    void a_broker_that_wants_a_certificate_is_shown_the_one_that_the_environment_names() throws Exception {
        var own = issuer("own");
        var mine = issued(own, "dns:admin");
        var environment = new HashMap<>(trust());
        try (var strict = broker(issued(own, "ip:127.0.0.1"), false)) {
            assertThat(outcomes(List.of(), environment, strict)).containsExactly("refused refused");
            var certificate = pem(
                    directory.resolve("admin.pem"),
                    "CERTIFICATE",
                    mine.getCertificate("broker").getEncoded());
            var key = pem(
                    directory.resolve("admin-key.pem"),
                    "PRIVATE KEY",
                    mine.getKey("broker", PASSWORD.toCharArray()).getEncoded());
            environment.put("TRIJET_TLS_CERTIFICATE", certificate.toString());
            environment.put("TRIJET_TLS_KEY", key.toString());
            assertThat(outcomes(List.of(), environment, strict)).containsExactly("answered answered");
        }
    }

    @Test
    @Tag("long")
    void the_manuals_options_have_the_official_client_do_the_same() throws Exception {
        var manual = Files.readString(Path.of("..", "..", "docs", "tls.md"));
        var options = manual.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("-Dtls."))
                .findFirst()
                .orElseThrow()
                .replace("ca.pem", directory.resolve("own.pem").toString());
        assertThat(outcomes(List.of(options.split(" ", -1)), Map.of()))
                .extracting(outcome -> outcome.substring(0, outcome.indexOf(' ')))
                .containsExactly("answered", "refused", "refused", "answered");
    }
}
