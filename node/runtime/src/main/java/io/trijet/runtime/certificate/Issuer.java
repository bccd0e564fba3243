// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.certificate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A certificate authority, in a directory that holds its key.
///
/// It is created together with the first certificate. The Java runtime's `keytool` generates the certificates.
public final class Issuer {
    /// The file name of the CA certificate, which clients need to verify the nodes.
    public static final String CERTIFICATE = "ca.pem";

    private static final String STORE = "ca.p12";
    private static final String OWN_STORE = "node.p12";
    /// The key store password that Java requires. It is not secret: the file's permissions protect the store.
    private static final String PASSWORD = "changeit";

    private static final int OWN_DAYS = 3_650;
    private static final int LINE = 64;
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> ALL_READ = PosixFilePermissions.fromString("rw-r--r--");

    private final Path directory;
    private final Path store;

    private Issuer(Path directory) {
        this.directory = directory;
        this.store = directory.resolve(STORE);
    }

    /// Opens the CA in `directory`, creating it if there is none.
    public static Issuer in(Path directory) throws IOException, InterruptedException {
        var issuer = new Issuer(directory);
        Files.createDirectories(directory);
        if (!Files.exists(issuer.store)) issuer.begin();
        return issuer;
    }

    private void begin() throws IOException, InterruptedException {
        var unfinished = directory.resolve(STORE + ".new");
        Files.deleteIfExists(unfinished);
        keytool(
                unfinished,
                List.of(
                        "-alias",
                        "ca",
                        "-dname",
                        "CN=Trijet issuer",
                        "-ext",
                        "bc:c=ca:true",
                        // Strict implementations of RFC 5280, such as Python 3.13 and later,
                        // reject a CA without the key usage extension.
                        "-ext",
                        "ku:c=keyCertSign,cRLSign",
                        "-validity",
                        "" + OWN_DAYS));
        Files.setPosixFilePermissions(unfinished, OWNER_ONLY);
        Files.move(unfinished, store);
        write(directory.resolve(CERTIFICATE), certificates(store, "ca"), ALL_READ);
    }

    /// The files of an issued certificate and its private key.
    public record Issued(Path certificate, Path key) {}

    /// Issues a certificate for `name`, replacing any earlier files of that name. It is valid for `hosts`, and also
    /// for `localhost` and `127.0.0.1`, where an operator calls the node locally. If `hosts` is empty, as for a
    /// client, it lists no hosts.
    public Issued issue(String name, List<String> hosts, int days) throws IOException, InterruptedException {
        var work = Files.createTempDirectory(directory, "issue-");
        try {
            var own = work.resolve(OWN_STORE);
            Files.copy(store, own);
            var arguments = new ArrayList<>(
                    List.of("-alias", "node", "-signer", "ca", "-dname", "CN=" + name, "-validity", "" + days));
            if (!hosts.isEmpty())
                arguments.addAll(List.of(
                        "-ext",
                        "san="
                                + String.join(
                                        ",",
                                        Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1"))
                                                .distinct()
                                                .map(Issuer::named)
                                                .toList())));
            keytool(own, arguments);
            var issued = new Issued(directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"));
            write(issued.key(), key(own), OWNER_ONLY);
            write(issued.certificate(), certificates(own, "node"), ALL_READ);
            return issued;
        } finally {
            Files.deleteIfExists(work.resolve(OWN_STORE));
            Files.delete(work);
        }
    }

    /// Writes a file atomically, because a running node may read it at any time.
    private static void write(Path file, String text, Set<PosixFilePermission> permissions) throws IOException {
        var fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        Files.writeString(fresh, text);
        Files.setPosixFilePermissions(fresh, permissions);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String named(String host) {
        boolean isAddress = host.contains(":") || host.matches("[0-9.]+");
        return (isAddress ? "ip:" : "dns:") + host;
    }

    private static void keytool(Path store, List<String> arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-m",
                "java.base/sun.security.tools.keytool.Main",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-storetype",
                "PKCS12",
                "-storepass",
                PASSWORD,
                "-keystore",
                store.toString()));
        command.addAll(arguments);
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) throw new IOException("cannot create the certificate: " + output.strip());
    }

    private static String certificates(Path store, String alias) throws IOException {
        try {
            var text = new StringBuilder();
            for (var each : opened(store).getCertificateChain(alias))
                text.append(pem("CERTIFICATE", each.getEncoded()));
            return text.toString();
        } catch (GeneralSecurityException e) {
            throw new IOException(store + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static String key(Path store) throws IOException {
        try {
            return pem(
                    "PRIVATE KEY",
                    opened(store).getKey("node", PASSWORD.toCharArray()).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IOException(store + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static KeyStore opened(Path store) throws GeneralSecurityException, IOException {
        return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    }

    private static String pem(String what, byte[] bytes) {
        var encoded = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN " + what + "-----\n" + encoded + "\n-----END " + what + "-----\n";
    }
}
