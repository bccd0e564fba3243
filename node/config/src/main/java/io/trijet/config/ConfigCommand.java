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

/// `trijet config convert`: converts a RocketMQ configuration file to a node's.
@Command(name = "config", mixinStandardHelpOptions = true, description = "Works on configuration files.")
public final class ConfigCommand {
    @Command(
            mixinStandardHelpOptions = true,
            description = {
                "Converts a broker.conf or namesrv.conf of RocketMQ 4 or 5 to a node's configuration file.",
                "Lines that do not apply become comments with the reason; those that need a decision begin with"
                        + " '# To do:'."
            })
    int convert(
            @Parameters(paramLabel = "FILE", description = "The RocketMQ file; it is not modified.") Path file,
            @Option(
                            names = {"-o", "--output"},
                            paramLabel = "NEW",
                            description = "The file to write, which must not exist (default: standard output).")
                    Optional<Path> output)
            throws ConfigException, IOException {
        var text = ConvertedFile.of(ConfigFile.text(file));
        if (text.indexOf(ConfigText.REPLACEMENT) >= 0)
            throw new ConfigException(
                    file + " is not UTF-8: convert it first, for example with 'iconv -f GBK -t UTF-8 OLD > NEW'");
        if (output.isEmpty()) {
            System.out.print(text);
        } else if (Files.exists(output.get())) {
            throw new ConfigException(output.get() + " already exists: choose a new file name");
        } else {
            Files.writeString(output.get(), text);
        }
        long open = text.lines()
                .filter(line -> line.startsWith(ConvertedFile.TO_DO))
                .count();
        if (open > 0) System.err.println("trijet: " + open + " lines need a decision: search for 'To do'");
        return 0;
    }
}
