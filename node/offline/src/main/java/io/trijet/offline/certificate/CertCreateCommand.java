// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.certificate;

import io.trijet.runtime.certificate.Issuer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `trijet cert create`: issues a certificate for a node or a client.
@Command(
        name = "create",
        mixinStandardHelpOptions = true,
        description = {
            "Issues a certificate for a node or a client.",
            "A node's certificate lists the host names and addresses at which clients reach it."
                    + " The first call also creates a certificate authority (CA). Its key stays"
                    + " in the directory, which should not be on any server. Its certificate,"
                    + " ca.pem, is what clients trust, as do nodes that verify clients (tls-trust).",
            "If your organization has its own CA, get the certificates from there instead."
        })
final class CertCreateCommand implements Callable<Integer> {
    private static final int MAX_DAYS = 3_650;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "NAME", description = "The name of the node or client; the files are named after it.")
    private String name = "";

    @Option(
            names = "--host",
            split = ",",
            paramLabel = "HOST",
            description = "Host names and addresses that clients use for this node, separated by commas.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--days", defaultValue = "365", description = "Validity in days (default: ${DEFAULT-VALUE}).")
    private int days;

    @Option(
            names = "--directory",
            defaultValue = "certificates",
            paramLabel = "DIR",
            description = "Directory for the CA's key and the new files (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("certificates");

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!name.matches("[A-Za-z0-9_.-]{1,64}") || name.equals("ca"))
            throw rejected("NAME must be 1 to 64 letters, digits, dots, dashes or underscores, and not 'ca'");
        if (days < 1 || days > MAX_DAYS) throw rejected("--days is 1 to " + MAX_DAYS);
        for (var host : hosts)
            if (!host.matches("[A-Za-z0-9.:*-]+"))
                throw rejected("--host '" + host + "' is not a valid host name or address");
        var issued = Issuer.in(directory).issue(name, hosts, days);
        System.out.println("certificate  " + issued.certificate());
        System.out.println("private key  " + issued.key() + " (keep it secret)");
        System.out.println(
                "issuer       " + directory.resolve(Issuer.CERTIFICATE) + " (for peers that verify the certificate)");
        if (!hosts.isEmpty())
            System.out.println("In the node's configuration, set tls-certificate and tls-key to the first two files.");
        return 0;
    }

    private ParameterException rejected(String why) {
        return new ParameterException(spec.commandLine(), why);
    }
}
