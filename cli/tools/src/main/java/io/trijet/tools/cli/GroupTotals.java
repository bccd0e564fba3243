// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.GroupAccount;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AccountAdmin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Fetches the totals of owed and dropped messages for a list of consumer groups from the leaders.
final class GroupTotals {
    /// The maximum number of requests per listing. Each group needs one request to every leader.
    private static final int MAX_REQUESTS = 3_000;

    private GroupTotals() {}

    /// Returns the totals by group name, omitting groups whose totals are unknown.
    static Map<String, GroupAccount.AccountTotals> of(CommandContext context, List<GroupConfig> groups) {
        var totals = new HashMap<String, GroupAccount.AccountTotals>();
        try {
            var cluster = context.admin();
            var admin = new AccountAdmin(cluster, cluster.leaders());
            var asked = groups.stream()
                    .map(GroupConfig::name)
                    .limit(MAX_REQUESTS / admin.leaders().size())
                    .toList();
            admin.ofGroups(asked)
                    .forEach((group, answers) ->
                            GroupAccount.of(answers).ifPresent(account -> totals.put(group, account.totals())));
            if (asked.size() < groups.size())
                context.output.report("accounts are listed for the first " + asked.size()
                        + " groups: use trijet group describe, or the console");
        } catch (Failure e) {
            context.output.report("accounts are unknown: " + e.getMessage());
        }
        return totals;
    }
}
