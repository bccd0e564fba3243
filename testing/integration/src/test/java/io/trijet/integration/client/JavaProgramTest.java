// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.protocol.Permission;
import io.trijet.tools.wire.ClusterAdmin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Java programs that users type, in a process of their own.
@Tag("long")
@Tag("patient")
final class JavaProgramTest {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final int QUEUES = 4;

    @TempDir
    Path directory;

    @Test
    @Timeout(300)
    void the_manuals_program_sends_and_receives() throws Exception {
        String topic = Clients.unique("manual");
        var admin =
                new ClusterAdmin(List.of(Address.parse(SharedCluster.namesrv().split(";", -1)[0])));
        admin.createTopic(topic, QUEUES, Permission.READ_WRITE);
        String warm = Clients.unique("warm");
        admin.createTopic(warm, 1, Permission.READ_WRITE);
        GrpcClients.awaitFirstSends(SharedCluster.grpcEndpoints(), warm);
        String program = ClientsPage.program("java", "class Greetings", topic);
        Files.writeString(directory.resolve("Greetings.java"), program);
        String printed =
                new Program(directory).run(JAVA, "-XX:TieredStopAtLevel=1", "-cp", CLASS_PATH, "Greetings.java");
        assertThat(printed).contains("received hello");
    }
}
