// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fetching of another product's jars, with a script in the place of Maven.
final class PeerJarsTest {
    /// What Maven is told, made usable for the script: where the jars shall go.
    private static final String PLACE = """
            #!/bin/sh
            for argument; do case $argument in -DoutputDirectory=*) place=${argument#*=} ;; esac; done
            test -f pom.xml || exit 3
            mkdir -p "$place"
            """;

    @TempDir
    private Path directory;

    private PeerJars jars(String script) throws IOException {
        var maven = directory.resolve("maven");
        Files.writeString(maven, script);
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));
        return new PeerJars(PeerProduct.ROCKETMQ, directory.resolve("cache/rocketmq"), maven.toString());
    }

    private static Failure failure(PeerJars jars) {
        return catchThrowableOfType(Failure.class, jars::fetch);
    }

    private void assertNothingIsLeft() throws IOException {
        try (var left = Files.list(directory.resolve("cache"))) {
            assertThat(left).isEmpty();
        }
    }

    @Test
    void fetched_jars_are_found_in_the_cache() throws Exception {
        var jars = jars(PLACE + "for part in namesrv broker proxy; do touch $place/rocketmq-$part-5.5.0.jar; done\n");
        assertThat(jars.find()).isEmpty();
        var place = jars.fetch();
        assertThat(place.resolve("rocketmq-broker-5.5.0.jar")).exists();
        assertThat(jars.find()).contains(place);
        try (var kept = Files.list(directory.resolve("cache"))) {
            assertThat(kept).containsExactly(directory.resolve("cache/rocketmq"));
        }
    }

    @Test
    void each_product_has_a_pom_for_its_jars() throws Exception {
        for (var product : PeerProduct.values())
            try (var pom = PeerJars.class.getResourceAsStream(product.word() + "-pom.xml")) {
                assertThat(pom).isNotNull();
                assertThat(new String(pom.readAllBytes(), StandardCharsets.UTF_8))
                        .contains(product.neededJars()
                                .getFirst()
                                .replace("-" + product.version() + ".jar", "</artifactId>"))
                        .contains("${peer.version}");
            }
    }

    @Test
    void a_missing_maven_is_reported_and_leaves_no_files() throws Exception {
        var failure =
                failure(new PeerJars(PeerProduct.ROCKETMQ, directory.resolve("cache/rocketmq"), "/no/such/maven"));
        assertThat(failure.code()).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(failure).hasMessageContaining("'/no/such/maven' could not be started");
        assertThat(failure.hint()).contains("install Maven");
        assertNothingIsLeft();
    }

    @Test
    void a_failed_download_reports_mavens_error_and_leaves_no_partial_files() throws Exception {
        var jars = jars(PLACE + "touch $place/rocketmq-namesrv-5.5.0.jar\n"
                + "echo '[WARNING] slow'; echo '[ERROR] no route to the repository'; echo '[ERROR] more'; exit 1\n");
        var failure = failure(jars);
        assertThat(failure.code()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(failure).hasMessageContaining("[ERROR] no route to the repository");
        assertThat(failure.hint()).contains("settings.xml");
        assertThat(jars.find()).isEmpty();
        assertNothingIsLeft();
    }

    @Test
    void a_maven_run_that_exits_cleanly_without_the_jars_fails() throws Exception {
        var failure = failure(jars(PLACE));
        assertThat(failure).hasMessageContaining("did not");
        assertNothingIsLeft();
    }
}
