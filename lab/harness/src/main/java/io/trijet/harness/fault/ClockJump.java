// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.machine.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;

/// Steps the wall clock of one node; its monotonic clock is unaffected. The node must have been started by `command`.
public final class ClockJump {
    private static final Duration JUMP = Duration.ofHours(1);
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+[+-]\\d{4}");
    private static final DateTimeFormatter ISO = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSZ", Locale.ROOT);

    private ClockJump() {}

    /// Returns a command that starts a node under `libfaketime`, using a wrapper script written to `directory`. The
    /// library reads the clock offset once a second from a `.clock` file next to the node's configuration.
    ///
    /// `FAKETIME_FORCE_MONOTONIC_FIX` is turned off, because glibc no longer needs it and it makes the JVM's timed
    /// waits too long.
    public static NodeCommand command(NodeCommand usual, Path directory) throws IOException {
        Files.createDirectories(directory);
        var script = Files.createTempFile(directory, "trijet-node-", ".sh");
        Files.writeString(
                script,
                "#!/bin/sh\n# Starts a node under libfaketime.\nfor word; do case $word in *.conf) clock=$word.clock;; esac; done\n"
                        + "[ -e \"$clock\" ] || echo +0 >\"$clock\"\n"
                        + "export LD_PRELOAD=" + Prerequisite.fakeTimeLibrary().orElseThrow()
                        + " FAKETIME_TIMESTAMP_FILE=$clock FAKETIME_CACHE_DURATION=1 DONT_FAKE_MONOTONIC=1"
                        + " FAKETIME_FORCE_MONOTONIC_FIX=0\n"
                        + "exec " + usual.java() + " \"$@\"\n");
        if (!script.toFile().setExecutable(true)) throw new IOException(script + " cannot be made executable");
        script.toFile().deleteOnExit();
        return new NodeCommand(script, usual.jvmArguments());
    }

    /// Moves the node's wall clock forward or back by an hour. The jump is verified by reading the node's time with
    /// `jcmd`. Message timestamps and HTTP `Date` headers would not show it, because they never go backwards.
    static Injection inject(FaultScene stage, FaultKind kind, NodePlan node) throws IOException {
        boolean isAhead = kind == FaultKind.CLOCK_AHEAD;
        set(node, (isAhead ? "+" : "-") + JUMP.toSeconds());
        return new Injection(
                () -> {
                    var off = Duration.between(Instant.now(), wallClock(stage, node));
                    return off.abs().compareTo(JUMP.dividedBy(2)) > 0 && off.isPositive() == isAhead;
                },
                () -> set(node, "+0"));
    }

    private static void set(NodePlan node, String offset) throws IOException {
        Files.writeString(Path.of(node.configFile() + ".clock"), offset + "\n");
    }

    private static Instant wallClock(FaultScene stage, NodePlan node) throws IOException, InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var said = ShortProcess.require(jcmd, Long.toString(stage.process(node).pid()), "VM.uptime", "-date");
        var date = DATE.matcher(said);
        if (!date.find()) throw new IOException(node.name() + " did not return a date: " + said);
        return Instant.from(ISO.parse(date.group()));
    }
}
