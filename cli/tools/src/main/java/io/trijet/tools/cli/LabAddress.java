// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/// The address of the lab, and the token that it may require from its callers.
public final class LabAddress {
    private static final String DEFAULT = "http://127.0.0.1:8070";

    @Option(
            names = "--url",
            paramLabel = "URL",
            description =
                    "HTTP address of the cluster, such as a node's (default: TRIJET_URL, or http://127.0.0.1:8070)")
    private Optional<String> named = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            defaultValue = "${env:TRIJET_TOKEN_FILE}",
            description = "the file with the token, if one is required (default: TRIJET_TOKEN_FILE)")
    private Optional<Path> tokenFile = Optional.empty();

    private final Optional<String> variable;

    private final Supplier<Optional<String>> otherOption;

    public LabAddress() {
        this(System.getenv(), Optional::empty);
    }

    /// Creates an instance. `otherOption` supplies the URL from `--cluster`, which is used if `--url` is absent.
    LabAddress(Map<String, String> environment, Supplier<Optional<String>> otherOption) {
        this.otherOption = otherOption;
        variable = Optional.ofNullable(environment.get("TRIJET_URL")).filter(text -> !text.isBlank());
    }

    public String url() {
        return named.or(otherOption).or(() -> variable).orElse(DEFAULT);
    }

    /// Returns the lab's URL. Throws a usage error unless it is an HTTP or HTTPS URL with a host.
    String checkedUrl() throws Failure {
        return HttpApi.uri(url(), "").toString();
    }

    /// Returns whether an option or `TRIJET_URL` specifies the address.
    boolean isNamed() {
        return isOption() || variable.isPresent();
    }

    boolean isOption() {
        return named.or(otherOption).isPresent();
    }

    boolean isUrlOption() {
        return named.isPresent();
    }

    boolean isDefault() {
        return AddressLookup.isSameServer(url(), DEFAULT);
    }

    /// Opens an HTTP client for the lab (the test cluster's supervisor), with the token from `--token-file` if one
    /// is given.
    public HttpApi open() throws Failure {
        return new HttpApi(url(), token());
    }

    private Optional<String> token() throws Failure {
        if (tokenFile.isEmpty()) return Optional.empty();
        var file = tokenFile.get();
        try {
            return Optional.of(Files.readString(file).strip());
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.USAGE,
                    "the token cannot be read from " + file,
                    "specify the file that is the lab's --token-file",
                    e);
        }
    }
}
