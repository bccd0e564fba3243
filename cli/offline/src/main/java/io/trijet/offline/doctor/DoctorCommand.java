// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.doctor;

import io.trijet.offline.doctor.Finding.Verdict;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `trijet doctor`: looks whether this machine has what its node needs.
@Command(
        name = "doctor",
        header = "Check that this machine has what its node needs",
        mixinStandardHelpOptions = true,
        description = {
            "Looks whether this machine has what its node needs: settings, disk, files, ports, the other members, clocks.",
            "Changes nothing; the node may run. Exit code 0: nothing is in its way, 1: something is."
        })
public final class DoctorCommand implements Callable<Integer> {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            required = true,
            description = "Configuration of the node.")
    private Path file = Path.of("");

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "Sets one key.")
    private Map<String, String> flags = new LinkedHashMap<>();

    @Override
    public Integer call() {
        var findings = Examination.run(file, flags);
        findings.forEach(finding -> System.out.println(finding.toText()));
        return findings.stream().anyMatch(finding -> finding.verdict() == Verdict.PROBLEM) ? 1 : 0;
    }
}
