// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.runtime.archive.ArchiveSettings.Bucket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import org.apache.hc.client5.http.DnsResolver;

/// Opens stores that reach nothing but this machine: every host name is loopback, the lookup of instance metadata
/// is switched off, and the user's profiles are not read.
final class Loopback implements DnsResolver {
    private Loopback() {}

    static BucketStore open(Bucket bucket, Map<String, String> environment, Duration uploadTimeout) {
        isolateSdk();
        return new BucketStore(bucket, environment, new Loopback(), uploadTimeout);
    }

    static void isolateSdk() {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", "target/no-profiles");
        System.setProperty("aws.sharedCredentialsFile", "target/no-profiles");
    }

    static BucketStore open(Bucket bucket) {
        return open(bucket, Map.of(), Duration.ofMinutes(1));
    }

    @Override
    public InetAddress[] resolve(String host) {
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }

    @Override
    public String resolveCanonicalHostname(String host) {
        return host;
    }
}
