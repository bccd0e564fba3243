// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.machine.ProcessUsage;
import io.trijet.protocol.text.TextTable;
import io.trijet.tools.wire.AckStatus;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/// The results and settings of one run. Immutable; its JSON is the output of `bench -o json`.
public record BenchReport(
        String command,
        String target,
        String client,
        int inFlight,
        int batch,
        int sizeBytes,
        int topics,
        long messages,
        long warmupMessages,
        Outcomes outcomes,
        double seconds,
        double messagesPerSecond,
        double mebibytesPerSecond,
        Latency latencyMillis,
        List<Quantile> distribution,
        Optional<Delivered> delivered,
        List<RateSeries.Point> course,
        Cpu cpu,
        Map<String, Double> perThousandMessages,
        Machine machine) {
    private static final int STEPS_PER_HALF = 4;
    private static final int QUANTILE_DIGITS = 5;

    public BenchReport {
        distribution = List.copyOf(distribution);
        course = List.copyOf(course);
        perThousandMessages = Collections.unmodifiableSortedMap(new TreeMap<>(perThousandMessages));
    }

    /// Number of messages by outcome.
    public record Outcomes(long acknowledged, long storedNotSafe, long failed, long unknown, String firstError) {
        static Outcomes of(Tally tally) {
            return new Outcomes(
                    tally.count(AckStatus.ACKNOWLEDGED),
                    tally.count(AckStatus.STORED_NOT_SAFE),
                    tally.count(AckStatus.FAILED),
                    tally.count(AckStatus.UNKNOWN),
                    tally.firstError());
        }
    }

    /// The latency of the sends that got a response, in milliseconds. A batch counts as one send.
    public record Latency(double mean, double p50, double p90, double p99, double p999, double max) {
        static Latency of(Histogram micros) {
            return new Latency(
                    micros.getTotalCount() == 0 ? 0 : millis(Math.round(micros.getMean())),
                    millis(micros.getValueAtPercentile(50)),
                    millis(micros.getValueAtPercentile(90)),
                    millis(micros.getValueAtPercentile(99)),
                    millis(micros.getValueAtPercentile(99.9)),
                    millis(micros.getMaxValue()));
        }

        private static double millis(long micros) {
            return micros / 1_000.0;
        }
    }

    /// The number of acknowledged messages that a waiting consumer received, and the latency from acknowledgement
    /// to delivery. A delivery that precedes the acknowledgement counts as 0.
    public record Delivered(long messages, Latency afterAcknowledgementMillis) {
        static Delivered of(Histogram micros) {
            return new Delivered(micros.getTotalCount(), Latency.of(micros));
        }
    }

    /// One point of the latency distribution: `percent` percent of the sends that got a response took at most
    /// `millis`.
    public record Quantile(double percent, double millis) {
        /// Returns the points of the latency distribution. The percentiles lie closer together as they approach
        /// 100 %, to show the tail in detail.
        static List<Quantile> all(Histogram micros) {
            var quantiles = new ArrayList<Quantile>();
            for (var value : micros.percentiles(STEPS_PER_HALF))
                quantiles.add(new Quantile(
                        rounded(value.getPercentileLevelIteratedTo(), QUANTILE_DIGITS),
                        value.getValueIteratedTo() / 1_000.0));
            return quantiles;
        }
    }

    /// The resource usage of one process: user and system CPU time during the load, in total and per million
    /// acknowledged messages, and resident memory at the end, including the touched pages of mapped files.
    public record ProcessCpu(
            String process, long pid, double seconds, double secondsPerMillion, double residentMebibytes) {
        static ProcessCpu of(String process, long pid, long nanos, long acknowledged) {
            double seconds = nanos / 1e9;
            double mebibytes = (double) ProcessUsage.residentBytes(pid).orElse(0) / (1 << 20);
            return new ProcessCpu(
                    process, pid, rounded(seconds), perMillion(seconds, acknowledged), Math.round(mebibytes));
        }
    }

    /// Processor time of all processes. `brokersPerMillion` is the sum over all broker processes.
    public record Cpu(List<ProcessCpu> brokers, double brokersPerMillion, ProcessCpu client) {
        public Cpu {
            brokers = List.copyOf(brokers);
        }

        TextTable toTable() {
            var table = new TextTable("PROCESS", "PID", "CPU S", "CPU S PER MILLION", "MIB");
            for (var broker : brokers) addRow(table, broker);
            if (brokers.size() > 1) table.row("all brokers", "-", "-", brokersPerMillion, "-");
            return addRow(table, client);
        }

        private static TextTable addRow(TextTable table, ProcessCpu cpu) {
            return table.row(cpu.process(), cpu.pid(), cpu.seconds(), cpu.secondsPerMillion(), cpu.residentMebibytes());
        }
    }

    /// The machine on which the benchmark ran. `loadBefore` is the one-minute load average before the start; above
    /// 0.5, other processes were busy.
    public record Machine(int processors, String java, String system, double loadBefore) {
        public static Machine here() {
            var system = ManagementFactory.getOperatingSystemMXBean();
            return new Machine(
                    system.getAvailableProcessors(),
                    System.getProperty("java.vm.version"),
                    system.getName() + " " + system.getVersion(),
                    rounded(system.getSystemLoadAverage()));
        }

        public String toText() {
            return String.format(
                    Locale.ROOT,
                    "machine: %d processors, %s, Java %s, load average before the start %.2f%n",
                    processors,
                    system,
                    java,
                    loadBefore);
        }
    }

    static double perMillion(double seconds, long messages) {
        return messages == 0 ? 0 : rounded(seconds * 1_000_000 / messages);
    }

    static double rounded(double value) {
        return rounded(value, 2);
    }

    private static double rounded(double value, int digits) {
        double unit = Math.pow(10, digits);
        return Math.round(value * unit) / unit;
    }

    /// Returns the report as human-readable text.
    String toText() {
        var text = target + "\n" + client + " client, " + inFlight + " in flight, batch " + batch + ", " + sizeBytes
                + " bytes, " + (topics == 1 ? "one topic" : topics + " topics") + ", after " + warmupMessages
                + " warm-up messages\n\n";
        text += String.format(
                Locale.ROOT,
                "%,.0f messages/s, %.1f MiB/s over %.1f s%n%n",
                messagesPerSecond,
                mebibytesPerSecond,
                seconds);
        text += new TextTable("ACKNOWLEDGED", "STORED NOT SAFE", "FAILED", "UNKNOWN")
                .row(outcomes.acknowledged(), outcomes.storedNotSafe(), outcomes.failed(), outcomes.unknown());
        if (!outcomes.firstError().isEmpty()) text += "first error: " + outcomes.firstError() + "\n";
        return text + "\n" + latencyTable() + "\n" + cpu.toTable() + "\n" + workText() + machine.toText();
    }

    private String workText() {
        var table = new TextTable("WORK OF ALL BROKERS", "PER 1,000 MESSAGES", "");
        for (var count : WorkCount.values()) {
            var amount = perThousandMessages.get(count.key);
            if (amount == null) continue;
            var remark =
                    count == WorkCount.DISK_BYTES ? rounded(amount / 1000 / sizeBytes) + " per byte of payload" : "";
            table.row(count.title, String.format(Locale.ROOT, "%,.1f", amount), remark);
        }
        return table.isEmpty() ? "" : table + "\n";
    }

    private TextTable latencyTable() {
        var table = new TextTable("LATENCY MS", "MEAN", "P50", "P90", "P99", "P99.9", "MAX");
        addRow(table, "send", latencyMillis);
        delivered.ifPresent(reported -> addRow(table, "then delivered", reported.afterAcknowledgementMillis()));
        return table;
    }

    private static void addRow(TextTable table, String name, Latency millis) {
        table.row(name, millis.mean(), millis.p50(), millis.p90(), millis.p99(), millis.p999(), millis.max());
    }

    /// The results of running the same load twice: alone, and with a background load. Immutable.
    ///
    /// `switches` counts the leader changes in the second pass, including planned ones; it is empty if unknown.
    record BesideReport(
            String beside, String told, BenchReport alone, BenchReport loaded, OptionalLong switches, Ratios ratios) {
        /// The results with the background load, divided by the results without it.
        record Ratios(double throughput, double p99, double brokerCpu) {
            static Ratios of(BenchReport alone, BenchReport loaded) {
                return new Ratios(
                        ratio(loaded.messagesPerSecond(), alone.messagesPerSecond()),
                        ratio(
                                loaded.latencyMillis().p99(),
                                alone.latencyMillis().p99()),
                        ratio(loaded.cpu().brokersPerMillion(), alone.cpu().brokersPerMillion()));
            }

            private static double ratio(double of, double to) {
                return to == 0 ? 0 : BenchReport.rounded(of / to);
            }
        }

        boolean isAllAcknowledged() {
            return alone.outcomes().acknowledged() == alone.messages()
                    && loaded.outcomes().acknowledged() == loaded.messages();
        }

        /// Returns the report as human-readable text.
        String toText() {
            var text = "ALONE: " + alone.toText() + "\nBESIDE " + beside + ": " + loaded.toText() + "\n";
            text += new TextTable("", "MESSAGES/S", "P50 MS", "P99 MS", "BROKER CPU S PER MILLION", "BROKER MIB")
                    .row(cells("alone", alone))
                    .row(cells("beside", loaded))
                    .row("ratio", ratios.throughput(), "", ratios.p99(), ratios.brokerCpu(), "");
            text += told + "\n";
            if (switches.isPresent()) text += "leader changes under background load: " + switches.getAsLong() + "\n";
            return text;
        }

        private static Object[] cells(String name, BenchReport report) {
            return new Object[] {
                name,
                String.format(Locale.ROOT, "%,.0f", report.messagesPerSecond()),
                report.latencyMillis().p50(),
                report.latencyMillis().p99(),
                report.cpu().brokersPerMillion(),
                report.cpu().brokers().stream()
                        .mapToDouble(BenchReport.ProcessCpu::residentMebibytes)
                        .sum()
            };
        }
    }
}
