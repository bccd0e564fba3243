// SPDX-License-Identifier: Apache-2.0

import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.ImageFormat;
import com.google.cloud.tools.jib.api.buildplan.Platform;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/// Builds a container image archive from a root directory. Usage: `MakeImage ROOT TAR VERSION EPOCH PROCESSOR`.
///
/// The image is reproducible and has two layers: the system files and Trijet. It uses the format of `docker save`,
/// which every version of Docker, containerd and Podman loads with the image's name. Docker cannot load Jib's OCI
/// output.
void main(String[] arguments) throws Exception {
    var root = Path.of(arguments[0]);
    var time = Instant.ofEpochSecond(Long.parseLong(arguments[3]));
    var system = FileEntriesLayer.builder().setName("system");
    var trijet = FileEntriesLayer.builder().setName("trijet");
    try (var files = Files.walk(root)) {
        for (var file : files.sorted().toList()) {
            var name = "/" + root.relativize(file);
            if (name.equals("/")) continue;
            var mode = FilePermissions.fromPosixFilePermissions(Files.getPosixFilePermissions(file));
            boolean isOwn = name.startsWith("/var/lib/trijet");
            (name.startsWith("/opt/") ? trijet : system)
                    .addEntry(file, AbsoluteUnixPath.get(name), mode, time, isOwn ? "10911:10911" : "0:0");
        }
    }
    Jib.fromScratch()
            .addFileEntriesLayer(system.build())
            .addFileEntriesLayer(trijet.build())
            .setFormat(ImageFormat.Docker)
            .setPlatforms(Set.of(new Platform(arguments[4], "linux")))
            .setCreationTime(time)
            .setEnvironment(Map.of("PATH", "/opt/trijet/bin:/usr/bin"))
            .setUser("10911:10911")
            .setWorkingDirectory(AbsoluteUnixPath.get("/var/lib/trijet"))
            .setVolumes(Set.of(AbsoluteUnixPath.get("/var/lib/trijet")))
            .setExposedPorts(Set.of(Port.tcp(9876), Port.tcp(10911), Port.tcp(8081), Port.tcp(10912), Port.tcp(8071)))
            .setEntrypoint("/usr/bin/start-node")
            .containerize(Containerizer.to(TarImage.at(Path.of(arguments[1])).named("trijet:" + arguments[2]))
                    .setOfflineMode(true)
                    .setToolName("trijet"));
}
