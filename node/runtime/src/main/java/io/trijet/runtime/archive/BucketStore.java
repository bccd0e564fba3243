// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.environment.ObjectStorage.Content;
import io.trijet.runtime.archive.ArchiveSettings.Access;
import io.trijet.runtime.archive.ArchiveSettings.Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Objects in a bucket of Amazon S3 or of a storage that speaks like it.
///
/// The storage compares what it gets with a checksum (`Content-MD5`), which all such storages know.
final class BucketStore implements Store {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int RANGE_BEHIND_THE_END = 416;
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration SILENCE = Duration.ofSeconds(30);
    /// For a whole call with all tries; a file of 256 MiB needs 300 KiB/s.
    private static final Duration CALL = Duration.ofMinutes(15);

    private final Bucket bucket;
    private final S3Client client;

    BucketStore(Bucket bucket) {
        this.bucket = bucket;
        var builder = S3Client.builder()
                // In mode `auto` the library would ask the network where this machine is.
                .defaultsMode(DefaultsMode.STANDARD)
                .region(Region.of(bucket.region()))
                .credentialsProvider(credentials(bucket.access()))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(options -> options.chunkedEncodingEnabled(false))
                .overrideConfiguration(options -> options.apiCallTimeout(CALL))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT)
                        .socketTimeout(SILENCE));
        // Their host names have no room for a bucket's name.
        bucket.endpoint()
                .ifPresent(endpoint -> builder.endpointOverride(endpoint).forcePathStyle(true));
        client = builder.build();
    }

    /// Only an operator who says so has the network asked for an identity.
    static AwsCredentialsProvider credentials(Access access) {
        return switch (access) {
            case Access.Key(var id, var secret) ->
                StaticCredentialsProvider.create(AwsBasicCredentials.create(id, secret));
            case Access.Environment(boolean ofMachine)
            when ofMachine -> DefaultCredentialsProvider.builder().build();
            case Access.Environment _ ->
                AwsCredentialsProviderChain.of(
                        SystemPropertyCredentialsProvider.create(),
                        EnvironmentVariableCredentialsProvider.create(),
                        ProfileCredentialsProvider.create());
        };
    }

    @Override
    public String place() {
        return "s3://" + bucket.name() + "/" + bucket.prefix();
    }

    private String key(String name) {
        return bucket.prefix() + name;
    }

    @Override
    public long put(String name, Content content) throws IOException {
        var digest = digest(content);
        return call(() -> {
            client.putObject(
                    request -> request.bucket(bucket.name()).key(key(name)).contentMD5(digest),
                    RequestBody.fromContentProvider(
                            () -> new ContentStream(content), content.bytes(), "application/octet-stream"));
            return client.headObject(request -> request.bucket(bucket.name()).key(key(name)))
                    .contentLength();
        });
    }

    private static String digest(Content content) throws IOException {
        try (var stream = new ContentStream(content)) {
            var digest = MessageDigest.getInstance("MD5");
            var piece = new byte[PIECE_BYTES];
            for (int read = stream.read(piece); read >= 0; read = stream.read(piece)) digest.update(piece, 0, read);
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this Java has no MD5, which the storage compares", e);
        }
    }

    @Override
    public byte[] get(String name, long position, int bytes) throws IOException {
        return call(() -> {
            try {
                return client.getObjectAsBytes(request -> request.bucket(bucket.name())
                                .key(key(name))
                                .range("bytes=" + position + "-" + (position + bytes - 1)))
                        .asByteArrayUnsafe();
            } catch (NoSuchKeyException e) {
                throw e;
            } catch (S3Exception e) {
                if (e.statusCode() == RANGE_BEHIND_THE_END) return new byte[0];
                throw e;
            }
        });
    }

    @Override
    public void delete(String name) throws IOException {
        call(() -> client.deleteObject(request -> request.bucket(bucket.name()).key(key(name))));
    }

    private <T> T call(Supplier<T> work) throws IOException {
        try {
            return work.get();
        } catch (NoSuchKeyException e) {
            throw new IOException("there is no such object in " + place(), e);
        } catch (SdkException e) {
            throw new IOException(place() + " refuses: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    /// The content from its beginning on.
    private static final class ContentStream extends InputStream {
        private final Content content;
        private final byte[] piece = new byte[PIECE_BYTES];
        private long next;
        private int at;
        private int end;

        private ContentStream(Content content) {
            this.content = content;
        }

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(piece[at++]) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0) return 0;
            if (!fill()) return -1;
            int size = Math.min(length, end - at);
            System.arraycopy(piece, at, target, offset, size);
            at += size;
            return size;
        }

        private boolean fill() throws IOException {
            if (at < end) return true;
            int size = (int) Math.min(PIECE_BYTES, content.bytes() - next);
            if (size <= 0) return false;
            content.read(next, MemorySegment.ofArray(piece).asSlice(0, size));
            next += size;
            at = 0;
            end = size;
            return true;
        }
    }
}
