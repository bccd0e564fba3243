// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.runtime.archive.ArchiveSettings.Access;
import io.trijet.runtime.archive.ArchiveSettings.Bucket;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// The credentials that requests to a bucket are signed with. Thread-safe.
///
/// A role is fetched over the network only if the operator has enabled that. A pod whose service account has a role
/// uses that role or fails: the library's default chain would hide the error and fall back to the machine's role.
final class BucketCredentials implements AwsCredentialsProvider, AutoCloseable {
    private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private static final String ROLE = "AWS_ROLE_ARN";

    private final AwsCredentialsProvider source;
    /// The prefix of the error message if no credentials can be obtained.
    private final String problem;

    private BucketCredentials(AwsCredentialsProvider source, String problem) {
        this.source = source;
        this.problem = problem;
    }

    /// Creates the provider without fetching credentials yet. The caller remains responsible for closing `http`.
    static BucketCredentials of(Bucket bucket, Map<String, String> environment, SdkHttpClient http) {
        return switch (bucket.access()) {
            case Access.Key(var id, var secret) ->
                new BucketCredentials(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(id, secret)),
                        "the access key cannot be used");
            case Access.Environment(boolean ofMachine)
            when !ofMachine ->
                new BucketCredentials(
                        AwsCredentialsProviderChain.of(
                                SystemPropertyCredentialsProvider.create(),
                                EnvironmentVariableCredentialsProvider.create(),
                                ProfileCredentialsProvider.create()),
                        "no credentials: set archive-access-key, or archive-machine-identity = true for a role");
            case Access.Environment _
            when hasServiceAccount(environment) ->
                new BucketCredentials(
                        serviceAccount(bucket, environment, http),
                        "the service account cannot assume the role " + environment.get(ROLE));
            case Access.Environment _ ->
                new BucketCredentials(
                        DefaultCredentialsProvider.builder().build(), "no credentials, and this machine has no role");
        };
    }

    /// Returns whether a service account's role applies. An access key in the environment takes precedence, as in
    /// all AWS tools.
    private static boolean hasServiceAccount(Map<String, String> environment) {
        return variable(environment, TOKEN_FILE).isPresent()
                && variable(environment, ROLE).isPresent()
                && variable(environment, "AWS_ACCESS_KEY_ID").isEmpty();
    }

    /// Creates a provider that assumes the service account's role. It rereads the token file for each renewal.
    private static AwsCredentialsProvider serviceAccount(
            Bucket bucket, Map<String, String> environment, SdkHttpClient http) {
        var sts = StsClient.builder()
                // Without an explicit mode and region, the AWS SDK would look up this machine's region over the
                // network.
                .defaultsMode(DefaultsMode.STANDARD)
                .region(Region.of(variable(environment, "AWS_REGION").orElse(bucket.region())))
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .httpClient(http);
        variable(environment, "AWS_ENDPOINT_URL_STS").map(URI::create).ifPresent(sts::endpointOverride);
        return StsWebIdentityTokenFileCredentialsProvider.builder()
                .stsClient(sts.build())
                .roleArn(variable(environment, ROLE).orElseThrow())
                .roleSessionName(variable(environment, "AWS_ROLE_SESSION_NAME").orElse("trijet"))
                .webIdentityTokenFile(Path.of(variable(environment, TOKEN_FILE).orElseThrow()))
                .build();
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.of(environment.getOrDefault(name, "").strip()).filter(value -> !value.isEmpty());
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return source.resolveCredentials();
        } catch (RuntimeException e) {
            throw SdkClientException.create(problem + ": " + BucketError.cause(e));
        }
    }

    @Override
    public void close() {
        if (source instanceof SdkAutoCloseable closeable) closeable.close();
    }
}
