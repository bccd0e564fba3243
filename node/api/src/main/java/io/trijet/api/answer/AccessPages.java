// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;
import java.util.Map;

/// Users, policies and quotas as the console shows them.
public final class AccessPages {
    private AccessPages() {}

    /// The users and policies. `mode` is the `authentication` setting of the responding node.
    public record UserList(String mode, List<UserRow> users, List<PolicyRow> policies) {}

    public record UserRow(String user, boolean superUser, boolean enabled, List<String> roles) {}

    /// An access policy. `subject` is a user or a role. If `sources` is empty, it applies to all client addresses.
    public record PolicyRow(
            String subject, String resource, String decision, List<String> actions, List<String> sources) {}

    /// The quotas and the entities that they throttle. `missing` lists the nodes that did not report their
    /// throttling.
    public record QuotaList(List<QuotaRow> quotas, List<ThrottledRow> throttled, List<String> missing) {}

    public record QuotaRow(String who, Map<String, String> limits) {}

    /// A quota that was exceeded in the last minute. `who` is the entity that the quota applies to, and `consumers`
    /// lists the consumer groups that were throttled as a result.
    public record ThrottledRow(String who, String quota, String limit, List<String> consumers) {}
}
