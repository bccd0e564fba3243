// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.AddressRange;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet acl list|allow|deny|remove`.
@Command(
        name = "acl",
        header = "List and change permissions",
        description = "Lists and changes the permissions of users and roles.")
public final class AclCommand {
    /// One policy entry in the output of `acl list`.
    record Row(String user, String resource, String actions, String from, String decision) {}

    @Command(description = "Lists the permissions of each user.")
    int list(@Mixin CommandContext context) throws Failure {
        var rows = new ArrayList<Row>();
        for (var acl : context.users().acls())
            Stream.concat(acl.custom().stream(), acl.defaults().stream())
                    .map(entry -> new Row(
                            acl.user(),
                            entry.resource().toString(),
                            entry.actions().stream().map(Action::text).collect(Collectors.joining(",")),
                            entry.sources().stream().map(AddressRange::toString).collect(Collectors.joining(",")),
                            entry.decision()))
                    .forEach(rows::add);
        return context.list(
                rows,
                List.of("USER", "RESOURCE", "ACTIONS", "FROM", "DECISION"),
                (table, row) -> table.row(row.user(), row.resource(), row.actions(), row.from(), row.decision()));
    }

    /// The arguments of `allow` and `deny`: a policy for one user on one or more resources.
    static final class Policy {
        @Parameters(index = "0", paramLabel = "USER", description = "a user, or Role:NAME for all users with that role")
        private String user = "";

        @Parameters(
                index = "1",
                paramLabel = "ACTIONS",
                split = ",",
                description = "Pub, Sub, Create, Update, Delete, Get, List or All, separated by commas")
        private List<String> actions = List.of();

        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "RESOURCE",
                description = "Topic:NAME, Group:NAME, Cluster:NAME; NAME may end with *")
        private List<String> resources = List.of();

        @Option(
                names = "--from",
                split = ",",
                paramLabel = "ADDRESS",
                description = "only for clients at these addresses, or in ranges such as 10.1.0.0/16")
        private List<String> sources = List.of();

        int put(CommandContext context, String decision) throws Failure {
            try {
                var entries = resources.stream()
                        .map(resource -> AclInfo.entry(resource, actions, sources, decision))
                        .toList();
                context.users().put(new Acl(user, entries, List.of()));
            } catch (MalformedJsonException e) {
                throw new Failure(ExitCode.USAGE, String.valueOf(e.getMessage()), "trijet acl allow --help", e);
            }
            return context.done(
                    Map.of("user", user, "resources", resources, "decision", decision),
                    decision + ": " + user + " " + String.join(",", actions) + " " + String.join(" ", resources));
        }
    }

    @Command(description = "Grants permissions to a user: trijet acl allow team-a Pub,Sub 'Topic:a-*' 'Group:a-*'")
    int allow(@Mixin CommandContext context, @Mixin Policy policy) throws Failure {
        return policy.put(context, "Allow");
    }

    @Command(description = "Denies a user actions that a broader policy allows.")
    int deny(@Mixin CommandContext context, @Mixin Policy policy) throws Failure {
        return policy.put(context, "Deny");
    }

    @Command(description = "Removes policies of a user.")
    int remove(
            @Mixin CommandContext context,
            @Parameters(paramLabel = "USER") String user,
            @Parameters(arity = "0..1", paramLabel = "RESOURCE", description = "default: all")
                    Optional<String> resource,
            @Mixin IfExistsOption ifExists)
            throws Failure {
        var name = resource.orElse("");
        if (!ifExists.isSet() && KnownNames.lacksPolicy(context.users(), user, resource))
            throw new Failure(
                    ExitCode.NO,
                    user + " has no policy" + resource.map(one -> " for " + one).orElse(""),
                    "trijet acl list shows the policies; " + IfExistsOption.HINT);
        context.users().removeAcl(user, name);
        return UserCommand.printUserState(
                context, user, name.isEmpty() ? "without policies" : "without the policy for " + name);
    }
}
