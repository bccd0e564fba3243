// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.ConsolePages.TopicPage;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `trijet topic describe`: a topic's retained messages, producers and consumers.
@Command(
        name = "describe",
        description = "Shows a topic's retained messages, its producers with their rates, and its consumer groups.")
final class DescribeTopicCommand implements Callable<Integer> {
    @Mixin
    private final CommandContext context = new CommandContext();

    @Parameters(index = "0", paramLabel = "TOPIC")
    private String topic = "";

    @Override
    public Integer call() throws Failure, InterruptedException {
        var page = ConsoleClient.get(context, "topic", Map.of("name", topic), TopicPage.class);
        page.warning().ifPresent(context.output::report);
        context.output.print(page, () -> text(page));
        return ExitCode.DONE;
    }

    private static String text(TopicPage page) {
        var row = page.topic();
        var text = new StringBuilder("topic " + row.topic() + ": " + row.messages() + " messages retained, "
                + row.writeQueues() + " queues on each broker name\n");
        page.attributes()
                .forEach((name, value) ->
                        text.append(name).append(" = ").append(value).append('\n'));
        text.append('\n')
                .append(
                        page.producers().isEmpty()
                                ? "nothing was sent to it in the last day, or since the nodes started\n"
                                : CommandContext.table(
                                        page.producers(),
                                        List.of("PRODUCER", "HOST", "MESSAGES/S", "LAST DAY"),
                                        (table, one) -> table.row(
                                                one.sender(),
                                                one.host(),
                                                String.format(Locale.ROOT, "%.1f", one.perSecond()),
                                                one.messages())));
        if (!page.missing().isEmpty())
            text.append("not counted because they are not responding: ")
                    .append(String.join(", ", page.missing()))
                    .append('\n');
        return text.append('\n')
                .append(
                        page.consumers().isEmpty()
                                ? "no consumer group has an offset in it\n"
                                : CommandContext.table(
                                        page.consumers(),
                                        List.of("CONSUMER GROUP", "LAG"),
                                        (table, one) -> table.row(one.consumer(), one.lag())))
                .toString();
    }
}
