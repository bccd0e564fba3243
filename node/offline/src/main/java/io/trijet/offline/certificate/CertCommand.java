// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.certificate;

import picocli.CommandLine.Command;

/// `trijet cert`: certificates for TLS.
@Command(
        name = "cert",
        header = "Issue and show certificates for TLS",
        mixinStandardHelpOptions = true,
        description = "Issues and shows certificates for TLS.",
        subcommands = {CertCreateCommand.class, CertShowCommand.class})
public final class CertCommand {}
