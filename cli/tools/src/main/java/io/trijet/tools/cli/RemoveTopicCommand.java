// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.environment.Address;
import io.trijet.protocol.RemovalRequest;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet group remove-topic`.
@Command(
        name = "remove-topic",
        description = "Removes a topic from a group that no longer subscribes to it: deletes the group's offsets"
                + " in the topic, and drops the messages that it has not consumed.")
final class RemoveTopicCommand implements Callable<Integer> {
    @Mixin
    private final CommandContext context = new CommandContext();

    @Parameters(index = "0", paramLabel = "GROUP")
    private String group = "";

    @Parameters(index = "1", paramLabel = "TOPIC")
    private String topic = "";

    @Option(names = "--dry-run", description = "show how many messages would be dropped, and change nothing")
    private boolean isDryRun;

    @Mixin
    private final IfExistsOption ifExists = new IfExistsOption();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    /// The command's result, summed over all broker names.
    record Removal(String group, String topic, boolean existed, boolean removed, long dropped) {}

    private record Reply(Address leader, boolean isFirst, boolean isFound, long droppedCount) {}

    @Override
    public Integer call() throws Failure {
        var previews = send(context.admin().leaders().values(), true);
        var preview = sum(previews, false);
        if (!preview.existed) {
            context.done(preview, "group " + group + " has no offsets in " + topic + "; nothing was removed");
            return ifExists.exitCode(context.output);
        }
        var effect = "removing " + topic + " from group " + group + " drops " + preview.dropped + " messages";
        if (isDryRun) return context.done(preview, effect);
        confirmation.ask(preview.dropped == 0 ? List.of() : List.of(effect), context.output::report);
        var leaders = previews.stream()
                .sorted(Comparator.comparing(reply -> !reply.isFirst))
                .map(Reply::leader);
        var removal = sum(send(leaders.toList(), false), true);
        return context.done(
                removal,
                "topic " + topic + " removed from group " + group + "; " + removal.dropped + " messages dropped");
    }

    private Removal sum(List<Reply> replies, boolean isRemoved) {
        long dropped = replies.stream().mapToLong(Reply::droppedCount).sum();
        return new Removal(group, topic, replies.stream().anyMatch(Reply::isFound), isRemoved, dropped);
    }

    /// Asks the leaders one after another, and stops at the first failure.
    private List<Reply> send(Collection<Address> leaders, boolean isPreview) throws Failure {
        var request = new RemovalRequest(group, topic, isPreview);
        var replies = new ArrayList<Reply>();
        for (var leader : leaders) {
            var fields = context.admin().removeTopic(leader, request);
            replies.add(new Reply(
                    leader,
                    Boolean.parseBoolean(fields.get(RemovalRequest.FIRST)),
                    Boolean.parseBoolean(fields.get(RemovalRequest.FOUND)),
                    Long.parseLong(Objects.requireNonNull(fields.get(RemovalRequest.DROPPED)))));
        }
        return replies;
    }
}
