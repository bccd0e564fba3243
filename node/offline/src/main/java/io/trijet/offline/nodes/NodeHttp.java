// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.nodes;

import io.trijet.api.ApiAccess;
import io.trijet.api.ApiAnswer;
import io.trijet.api.ApiClient;
import io.trijet.api.TlsFailure;
import io.trijet.protocol.access.Credentials;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The client of one node's control API, for the commands of this program.
public final class NodeHttp implements AutoCloseable {
    private static final Duration CONNECT = Duration.ofSeconds(2);

    private final ApiClient client;
    private final String url;
    private final Duration timeout;

    /// The sources of this program's credentials: files with nodes' access tokens, and environment variables that
    /// may specify a user (see `Credentials.of`).
    public record Access(List<Path> tokenFiles, Map<String, String> environment) {
        public Access {
            tokenFiles = List.copyOf(tokenFiles);
            environment = Map.copyOf(environment);
        }

        /// Returns the default credentials: the process's environment, and no token files.
        public static Access ofProcess() {
            return new Access(List.of(), System.getenv());
        }

        private ApiAccess toApi() {
            return new ApiAccess(
                    Optional.empty(),
                    tokenFiles,
                    () -> Credentials.of(environment, name -> Files.readString(Path.of(name))));
        }
    }

    /// Creates a client whose timeout applies to each response.
    public NodeHttp(String url, Duration timeout, Access access) {
        this.url = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
        this.timeout = timeout;
        this.client = new ApiClient(ApiClient.isSecured(url), CONNECT, access.toApi());
    }

    public String url() {
        return url;
    }

    /// Sends a GET request. Throws `ConnectException` if the node is unreachable, and another `IOException` for
    /// other failures, such as a timeout or a TLS error.
    public ApiAnswer get(String path) throws IOException {
        try {
            return client.get(URI.create(url + path), timeout);
        } catch (TlsFailure e) {
            throw new IOException(e.getMessage() + ". " + e.remedy(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
