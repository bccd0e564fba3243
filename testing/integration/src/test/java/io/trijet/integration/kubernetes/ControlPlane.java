// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.kubernetes;

import static org.awaitility.Awaitility.await;

import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.runtime.certificate.Issuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// A real etcd, API server and controller manager on free ports of loopback. There is no scheduler and no kubelet: pods
/// are created and admitted, and their status is what a test sets.
final class ControlPlane {
    private final Path programs;
    private final Path directory;
    private final int port;
    private final String token = UUID.randomUUID().toString();
    private final List<BackgroundCommand> running = new ArrayList<>();
    private int namespaceCount;

    ControlPlane(Path programs, Path directory) throws Exception {
        this.programs = programs;
        this.directory = directory;
        port = TestCluster.freeBlock();
    }

    void start() throws Exception {
        var store = "http://127.0.0.1:" + (port + 1);
        var peer = "http://127.0.0.1:" + (port + 2);
        start(
                "etcd",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + store,
                "--advertise-client-urls=" + store,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer);
        startApiServer(store);
        var terminal = terminal("default");
        await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> isReady(terminal));
        start(
                "kube-controller-manager",
                "--kubeconfig=" + kubeconfig("default"),
                "--controllers=statefulset,disruption,serviceaccount,garbagecollector,pvc-protection",
                "--leader-elect=false",
                "--secure-port=0");
    }

    private void startApiServer(String store) throws Exception {
        var own = Issuer.in(directory).issue("api", List.of("127.0.0.1"), 2);
        var tokens = Files.writeString(directory.resolve("tokens"), token + ",admin,admin,system:masters\n");
        start(
                "kube-apiserver",
                "--etcd-servers=" + store,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + own.certificate(),
                "--tls-private-key-file=" + own.key(),
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.96.0.0/24",
                "--service-account-issuer=https://127.0.0.1:" + port,
                "--service-account-key-file=" + own.certificate(),
                "--service-account-signing-key-file=" + own.key());
    }

    private boolean isReady(Terminal terminal) throws Exception {
        if (!running.stream().allMatch(BackgroundCommand::isAlive))
            throw new IOException("the control plane has ended: " + Files.readString(directory.resolve("log")));
        return terminal.attempt("kubectl get --raw /readyz").succeeded();
    }

    private void start(String program, String... arguments) throws IOException {
        var line = new ArrayList<>(List.of(programs.resolve(program).toString()));
        line.addAll(List.of(arguments));
        running.add(BackgroundCommand.start(directory.resolve("log"), line));
    }

    /// A terminal in a new namespace that enforces Pod Security `restricted`.
    Terminal newNamespace() throws Exception {
        var name = "team-" + ++namespaceCount;
        var terminal = terminal(name);
        terminal.run("""
                kubectl create namespace %1$s
                kubectl label namespace %1$s pod-security.kubernetes.io/{enforce,warn}=restricted
                kubectl wait --for=create serviceaccount/default --timeout=3m
                """.formatted(name));
        return terminal;
    }

    private Terminal terminal(String namespace) throws Exception {
        return Terminal.open(directory.resolve(namespace), programs, kubeconfig(namespace));
    }

    private Path kubeconfig(String namespace) throws IOException {
        return Files.writeString(directory.resolve(namespace + ".kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: ca.pem}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
                current-context: test
                """.formatted(port, token, namespace));
    }

    void stop() throws InterruptedException {
        for (var program : running.reversed()) program.end();
    }
}
