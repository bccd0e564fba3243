// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.log;

import io.trijet.broker.backup.BackupManifest;
import io.trijet.config.ConfigException;
import io.trijet.environment.Disk;
import io.trijet.offline.backup.LogThreads;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.runtime.Exit;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.text.JsonPage;
import io.trijet.runtime.text.Table;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.DataDirectory.Identity;
import io.trijet.storage.LogInspection;
import io.trijet.storage.LogInspection.Entry;
import io.trijet.storage.LogInspection.Report;
import io.trijet.storage.kept.KeptBackup;
import io.trijet.storage.kept.KeptInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;

/// The command `trijet log`: inspects the data directory of a stopped node. Prints results on standard output.
@Command(
        name = "log",
        header = "Inspect a data directory",
        description = "Inspects the log of a stopped node.",
        mixinStandardHelpOptions = true)
public final class LogCommand {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /// Output format.
    enum Output {
        table,
        json
    }

    /// The option that selects the output format.
    static final class Format {
        @Option(
                names = "-o",
                paramLabel = "FORMAT",
                defaultValue = "table",
                description = "Output format: table or json.")
        private Output output = Output.table;
    }

    /// A data directory, its identity, and one shard in it.
    private record Place(FileDisk root, Identity identity, Disk shard) {}

    /// Options that select a log.
    static final class LogSelection {
        @Parameters(paramLabel = "DIR", description = "The node's data directory.")
        private Path directory = Path.of("");

        @Option(
                names = {"--broker-number", "--group"},
                paramLabel = "NUMBER",
                defaultValue = "0",
                description = "Index of the broker name, starting at 0 (default: 0).")
        private int shard;

        private Place place() throws ConfigException, IOException {
            if (!Files.isDirectory(directory)) throw new ConfigException("directory not found: " + directory);
            var disk = FileDisk.at(directory);
            var identity = DataDirectory.identity(disk)
                    .orElseThrow(() ->
                            new ConfigException(directory + " is not a node's data directory: it has no VERSION file"));
            if (!Files.isDirectory(directory.resolve("group-" + shard))) {
                throw new ConfigException(directory + " has no broker name number " + shard);
            }
            return new Place(disk, identity, DataDirectory.shard(disk, shard));
        }
    }

    @Command(name = "dump", description = "Prints every record, oldest first.", mixinStandardHelpOptions = true)
    int dump(@Mixin LogSelection which, @Mixin Format format) throws ConfigException, IOException {
        var place = which.place();
        if (format.output == Output.table) {
            System.out.printf(
                    "%16s %10s %-12s %13s %8s %s%n", "POSITION", "BYTES", "KIND", "TERM", "CHECKSUM", "DURABLE");
        }
        var report = LogInspection.walk(
                place.shard(), place.identity().segmentBytes(), (entry, _) -> print(entry, format.output));
        return conclude(report, format.output == Output.table);
    }

    private static void print(Entry entry, Output output) {
        if (output == Output.json) {
            var row = JsonPage.of("position", entry.position())
                    .with("bytes", entry.bytes())
                    .with("kind", entry.kind().name())
                    .with("term", entry.term())
                    .with("checksum", checksum(entry.checksum()))
                    .with("durable", entry.isDurable());
            System.out.println(JSON.writeValueAsString(row));
        } else {
            System.out.printf(
                    "%16d %10d %-12s %13d %s %s%n",
                    entry.position(),
                    entry.bytes(),
                    entry.kind(),
                    entry.term(),
                    checksum(entry.checksum()),
                    entry.isDurable() ? "yes" : "no");
        }
    }

    @Command(
            name = "messages",
            description = {
                "Prints every message as a line of JSON, oldest first.",
                "'trijet send --file' can resend these lines,"
                        + " to recover messages that the cluster has lost but this node still has."
            },
            mixinStandardHelpOptions = true)
    int messages(
            @Mixin LogSelection which,
            @Option(
                            names = "--from",
                            paramLabel = "POSITION",
                            defaultValue = "0",
                            description = "Skips messages before this position.")
                    long from,
            @Option(
                            names = "--diverged",
                            description = "Prints the messages of the truncated log tails in diverged/ instead.")
                    boolean isDiverged)
            throws ConfigException, IOException {
        var place = which.place();
        var shards = place.identity().shards();
        var brokerName = shards.isEmpty() ? "" : shards.get(which.shard);
        var export = new MessageExport(brokerName, from, System.out);
        if (isDiverged) {
            export.printDiverged(place.shard());
            for (int number = 0; number < shards.size(); number++)
                if (number != which.shard && hasDiverged(place, number))
                    System.err.println("trijet: " + shards.get(number)
                            + " also has truncated tails: use --broker-number " + number);
            return Exit.DONE;
        }
        var report = export.print(place.shard(), place.identity().segmentBytes());
        report.damage()
                .ifPresent(fault -> System.err.println("trijet: stopped at position " + fault.position()
                        + ", where the log is corrupt in file " + fault.file() + ": " + fault.why()));
        return report.isSound() ? Exit.DONE : Exit.NO;
    }

    @Command(
            name = "verify",
            description = "Checks every record and every file of kept messages; exit code 1 if"
                    + " one is corrupt. An incomplete last write is no corruption.",
            mixinStandardHelpOptions = true)
    int verify(@Mixin LogSelection which, @Mixin Format format) throws ConfigException, IOException {
        var place = which.place();
        var report = LogInspection.verify(place.shard(), place.identity().segmentBytes());
        var kept = KeptInspection.verify(place.shard(), keptFiles(place, which.shard));
        boolean isSound = report.isSound() && kept.damage().isEmpty();
        if (format.output == Output.json) {
            var page = page(place.identity(), report);
            page.put("sound", isSound);
            page.put("keptFiles", kept.fileCount());
            page.put("keptDamage", kept.damage());
            System.out.println(JSON.writeValueAsString(page));
            return isSound ? Exit.DONE : Exit.NO;
        }
        System.out.println("node        " + place.identity().node() + " of cluster id "
                + place.identity().clusterId() + ", mode " + place.identity().mode());
        System.out.println("positions   " + report.start().position() + " to "
                + report.end().position() + ", durable to " + report.mark().position());
        System.out.println("records     " + counts(report));
        System.out.println("terms       " + terms(report));
        if (kept.fileCount() > 0) System.out.println("kept files  " + kept.fileCount());
        kept.damage().forEach(fault -> System.out.println("DAMAGED     " + fault));
        conclude(report, isSound || !report.isSound());
        return isSound ? Exit.DONE : Exit.NO;
    }

    /// Returns the numbers of the kept files (messages retained beyond the commit log) to verify. For a backup they
    /// come from its manifest, so that a missing file is detected; otherwise from the directory.
    private static List<Long> keptFiles(Place place, int shard) throws IOException {
        var named = BackupManifest.read(place.root())
                .filter(manifest -> shard < manifest.shards().size())
                .flatMap(manifest -> manifest.shards().get(shard).kept());
        return named.isPresent() ? named.get() : KeptBackup.numbersIn(place.shard());
    }

    private static String counts(Report report) {
        if (report.records().isEmpty()) return "no records";
        return report.records().entrySet().stream()
                .map(kind -> kind.getValue() + " " + kind.getKey())
                .collect(Collectors.joining(", "));
    }

    private static String terms(Report report) {
        return report.terms().stream()
                .map(start -> start.term() + " from " + start.position())
                .collect(Collectors.joining(", "));
    }

    private static int conclude(Report report, boolean shouldPrint) {
        if (shouldPrint) {
            System.out.println(report.damage()
                    .map(fault ->
                            "DAMAGED     file " + fault.file() + " position " + fault.position() + ": " + fault.why())
                    .orElse("sound"));
        }
        return report.isSound() ? Exit.DONE : Exit.NO;
    }

    private static Map<String, Object> page(Identity identity, Report report) {
        var page = JsonPage.of("node", identity.node())
                .with("clusterId", identity.clusterId())
                .with("mode", identity.mode())
                .with("start", report.start().position())
                .with("mark", report.mark().position())
                .with("end", report.end().position())
                .with("endChecksum", checksum(report.end().chain()))
                .with("records", report.records())
                .with("terms", report.terms())
                .with("sound", report.isSound());
        report.damage().ifPresent(fault -> page.put("damage", fault));
        return page;
    }

    @Command(
            name = "diverged",
            description = "Lists the truncated log tails that are saved in diverged/.",
            mixinStandardHelpOptions = true)
    int diverged(@Mixin LogSelection which, @Mixin Format format) throws ConfigException, IOException {
        var rows = new ArrayList<JsonPage>();
        long bytes = 0;
        for (var kept : LogInspection.diverged(which.place().shard())) {
            bytes += kept.bytes();
            rows.add(JsonPage.of("file", kept.file())
                    .with("position", kept.from().position())
                    .with("term", kept.from().term())
                    .with("bytes", kept.bytes())
                    .with("cutAt", Instant.ofEpochMilli(kept.wallMillis()).toString())
                    .with("whole", kept.isWhole()));
        }
        if (format.output == Output.json) System.out.println(JSON.writeValueAsString(rows));
        else
            System.out.println(Table.of(rows) + rows.size() + " tails, " + bytes
                    + " bytes; a node keeps them up to the limits diverged-count"
                    + " and diverged-bytes, and deletes the oldest first");
        return Exit.DONE;
    }

    @Command(
            name = "rebuild",
            description = "Discards the indexes; the node rebuilds them from its log at the next start.",
            mixinStandardHelpOptions = true)
    int rebuild(@Mixin LogSelection which) throws ConfigException, IOException {
        var place = which.place();
        try (var root = place.root()) {
            DataDirectory.take(root, place.identity(), "trijet log rebuild");
            var report = LogInspection.verify(place.shard(), place.identity().segmentBytes());
            if (!report.isSound()) return conclude(report, true);
            discardIndexes(place.shard(), report.start().position());
            System.out.println("discarded the indexes of " + counts(report) + " from position "
                    + report.start().position() + " on; the next start rebuilds them");
        }
        return Exit.DONE;
    }

    private static void discardIndexes(Disk shard, long from) throws IOException {
        try (var thread = LogThreads.start()) {
            thread.truncateIndexes(shard, from);
        } catch (IOException e) {
            throw new IOException("the indexes could not be discarded: " + e.getMessage(), e);
        }
    }

    @Command(
            name = "accept",
            description = {
                "Allows a node to vote again after its next start, although its data directory was restored from"
                        + " an older copy, or it has cut off a damaged end of its log.",
                "Use it if that has happened to most members, or if the others are permanently lost: on as few"
                        + " nodes as a majority needs, so that an intact node is elected if there is one."
                        + " Otherwise start the other members: the node fetches the missing messages from them."
            },
            mixinStandardHelpOptions = true)
    int accept(
            @Parameters(paramLabel = "DIR", description = "The node's data directory.") Path directory,
            @Option(
                            names = "--accept-data-loss",
                            description = "Required: acknowledged messages that this node lacks may be lost.")
                    boolean acceptsLoss)
            throws ConfigException, IOException {
        var which = new LogSelection();
        which.directory = directory;
        var place = which.place();
        if (!acceptsLoss) {
            System.err.println("trijet: acknowledged messages that this node lacks may be lost: confirm with"
                    + " --accept-data-loss");
            return Exit.REJECTED;
        }
        try (var root = place.root()) {
            DataDirectory.take(root, place.identity(), "trijet log accept");
            int shards = Math.max(1, place.identity().shards().size());
            int accepted = 0;
            for (int number = 0; number < shards; number++) {
                var shard = DataDirectory.shard(root, number);
                boolean wasDamaged = CommitLog.acceptLoss(shard);
                if (ReplicationFactory.acceptLoss(shard.directory("replication")) || wasDamaged) accepted++;
            }
            System.out.println(
                    accepted == 0
                            ? "nothing to accept: this node has not run in a version that detects older copies"
                            : "node " + place.identity().node() + " will vote again after its next start, in "
                                    + accepted + " of " + shards + " broker names");
        }
        return Exit.DONE;
    }

    private static String checksum(int crc) {
        return String.format("%08x", crc);
    }

    private static boolean hasDiverged(Place place, int number) throws IOException {
        return !LogInspection.diverged(DataDirectory.shard(place.root(), number))
                .isEmpty();
    }
}
