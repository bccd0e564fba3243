// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/// Option `--peer rocketmq` or `--peer kafka`.
public final class PeerOption {
    @Option(
            names = "--peer",
            paramLabel = "PRODUCT",
            description = {
                "rocketmq: measure Apache RocketMQ in the equivalent mode instead;"
                        + " with --compare, alternate its runs with Trijet's and report the ratios."
                        + " kafka: measure three Apache Kafka nodes at their defaults.",
                "(downloaded once through Maven into ~/.cache/trijet, about 102 and 40 MB)"
            })
    private Optional<String> word = Optional.empty();

    public boolean isAsked() {
        return word.isPresent();
    }

    /// Returns the product named by `--peer`, or empty if the option is absent.
    public Optional<PeerProduct> product() throws Failure {
        if (word.isEmpty()) return Optional.empty();
        var product = PeerProduct.named(word.get());
        if (product.isEmpty())
            throw new Failure(
                    ExitCode.USAGE,
                    "unknown peer '" + word.get() + "': " + PeerProduct.words(),
                    "for example --peer rocketmq");
        return product;
    }

    /// Returns the product named by `--peer`, if any, for a command that works only with RocketMQ's clients. Throws
    /// if the product is not RocketMQ; `what` names the command in the error message.
    public Optional<PeerProduct> rocketMqFor(String what) throws Failure {
        var product = product();
        if (product.isPresent() && product.get() != PeerProduct.ROCKETMQ)
            throw new Failure(
                    ExitCode.USAGE,
                    what + " needs RocketMQ clients, which " + product.get().title() + " does not support",
                    "--peer rocketmq");
        return product;
    }

    /// Returns the directory of the product's jars, downloading them if necessary.
    public static Path jars(MavenDownload product, Output output) throws Failure, InterruptedException {
        var jars = PeerJars.ofThisUser(product);
        var found = jars.find();
        if (found.isPresent()) return found.get();
        output.report("downloading " + product.title() + " through Maven into " + jars.directory() + " (once, about "
                + product.megabytes() + " MB) ...");
        return jars.fetch();
    }
}
