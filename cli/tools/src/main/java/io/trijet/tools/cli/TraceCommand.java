// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.ConsolePages;
import io.trijet.api.answer.MessageDelivery;
import io.trijet.api.answer.MessagePage;
import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.api.answer.MessagePage.ListedMessage;
import io.trijet.api.answer.ReplicationReport;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet message trace`: traces a message from its producer to the replicas and consumers.
///
/// Everything is queried on demand: nodes record nothing for it.
@Command(
        name = "trace",
        description = {
            "Traces a message by the id or key that its producer knows.",
            "Shows which nodes have it, whether it is safe, and its state in each consumer group."
                    + " A message that was sent twice is shown twice. Exit code 1: not found."
        })
final class TraceCommand implements Callable<Integer> {

    @Mixin
    private final CommandContext context = new CommandContext();

    @Parameters(index = "0", paramLabel = "TOPIC")
    private String topic = "";

    @ArgGroup(multiplicity = "1")
    private Selector which = new Selector();

    /// The options that select the message to trace.
    static final class Selector {
        @Option(names = "--id", description = "the message id: its unique key (msgId) or its position (offsetMsgId)")
        private Optional<String> id = Optional.empty();

        @Option(names = "--key", description = "one of its keys; several messages may have it")
        private Optional<String> key = Optional.empty();

        @Override
        public String toString() {
            return id.map(text -> "the id " + text).orElseGet(() -> "the key " + key.orElse(""));
        }

        /// Returns whether the message matches `--id`, if given. The node's search matches keys as well as ids.
        private boolean matches(FoundMessage message) {
            return id.isEmpty() || isId(message, id.get());
        }
    }

    @Override
    public Integer call() throws Failure, InterruptedException {
        var nodes = context.nodes();
        var reports = new LinkedHashMap<String, Optional<ReplicationReport>>();
        Optional<String> answers = Optional.empty();
        for (var node : nodes.all()) {
            var report = Nodes.replication(node.http());
            reports.put(node.node(), report);
            if (answers.isEmpty() && report.isPresent()) answers = Optional.of(node.http());
        }
        var url = answers.orElseThrow(
                () -> new Failure(ExitCode.UNREACHABLE, "no node is responding", "trijet status shows why"));
        var traces = new ArrayList<MessageTrace>();
        try (var node = new ConsoleClient(new HttpApi(url))) {
            var text = which.id.or(() -> which.key).orElse("");
            for (var message : find(node, topic, text))
                if (which.matches(message)) traces.add(trace(node, reports, message));
        }
        if (traces.isEmpty()) KnownNames.explainTopic(context, topic);
        context.output.print(traces, () -> text(traces));
        return traces.isEmpty() ? ExitCode.NO : ExitCode.DONE;
    }

    private String text(List<MessageTrace> traces) {
        return traces.isEmpty()
                ? "no message of " + topic + " has " + which + ": it was never stored, or retention deleted it\n"
                : traces.stream().map(MessageTrace::toText).collect(Collectors.joining("\n"));
    }

    private MessageTrace trace(
            ConsoleClient node, Map<String, Optional<ReplicationReport>> reports, FoundMessage message)
            throws Failure, InterruptedException {
        var known = reports.values().stream().flatMap(Optional::stream).toList();
        var trace = node.get("trace", Map.of("id", message.id()), MessageDelivery.Trace.class);
        ConsolePages.missingGroups(trace.missingBrokerNames()).ifPresent(context.output::report);
        return new MessageTrace(
                message, MessageTrace.isSafe(known, message), MessageTrace.copies(reports, message), trace.consumers());
    }

    private static boolean isId(FoundMessage message, String text) {
        return message.id().equals(text) || message.uniqueKey().equals(Optional.of(text));
    }

    /// Returns the topic's messages whose id or key equals `text`.
    private static List<FoundMessage> find(ConsoleClient node, String topic, String text)
            throws Failure, InterruptedException {
        return node
                .get("messages", Map.of("topic", topic, "id", text, "waiting", "true"), MessagePage.class)
                .messages()
                .stream()
                .map(ListedMessage::message)
                .toList();
    }
}
