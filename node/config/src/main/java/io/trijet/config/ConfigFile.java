// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.config.ConfigText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;

/// Reads a configuration file. Errors name the file.
final class ConfigFile {
    private ConfigFile() {}

    static ConfigText text(Path file) throws ConfigException {
        try {
            return ConfigText.of(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new ConfigException("configuration file does not exist: " + file, e);
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException("configuration file " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    static Map<String, String> read(Path file) throws ConfigException {
        var problems = new ArrayList<String>();
        var values = text(file).values(problems);
        if (problems.isEmpty()) return values;
        throw new ConfigException(problems.stream()
                .map(problem -> "configuration file " + file + ": " + problem)
                .toList());
    }
}
