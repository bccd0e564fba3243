// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.config.ConfigText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet config convert`: from a configuration file of RocketMQ to one of a node.
@Command(name = "config", mixinStandardHelpOptions = true, description = "Works on configuration files.")
public final class ConfigCommand {
    @Command(
            mixinStandardHelpOptions = true,
            description = {
                "Writes a node's configuration file from a broker.conf or namesrv.conf of RocketMQ 4 or 5.",
                "Lines that do not apply become comments with the reason; those that need a decision begin with"
                        + " '# To do:'."
            })
    int convert(
            @Parameters(paramLabel = "FILE", description = "RocketMQ's file; it stays as it is.") Path file,
            @Option(
                            names = {"-o", "--output"},
                            paramLabel = "NEW",
                            description = "The file to write, which must not exist (default: standard output).")
                    Optional<Path> output)
            throws ConfigException, IOException {
        var text = ConvertedFile.of(ConfigFile.text(file));
        if (text.indexOf(ConfigText.REPLACEMENT) >= 0)
            throw new ConfigException(
                    file + " is not UTF-8: save it as UTF-8 first, as with 'iconv -f GBK -t UTF-8 OLD > NEW'");
        if (output.isEmpty()) {
            System.out.print(text);
        } else if (Files.exists(output.get())) {
            throw new ConfigException(output.get() + " exists: name a new file");
        } else {
            Files.writeString(output.get(), text);
        }
        long open = text.lines()
                .filter(line -> line.startsWith(ConvertedFile.TO_DO))
                .count();
        if (open > 0) System.err.println("trijet: " + open + " lines need a decision: look for 'To do'");
        return 0;
    }
}
