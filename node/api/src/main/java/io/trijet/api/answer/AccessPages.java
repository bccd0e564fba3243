// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;
import java.util.Map;

/// Users, policies and quotas as the console shows them.
public final class AccessPages {
    private AccessPages() {}

    /// `mode` is the key `authentication` of the node that answered.
    public record UserList(String mode, List<UserRow> users, List<PolicyRow> policies) {}

    public record UserRow(String user, boolean superUser, boolean enabled, List<String> roles) {}

    /// `subject` is a user, or a role. Without `sources` it holds from everywhere.
    public record PolicyRow(
            String subject, String resource, String decision, List<String> actions, List<String> sources) {}

    /// `missing` are the nodes that did not report whom they throttle.
    public record QuotaList(List<QuotaRow> quotas, List<ThrottledRow> throttled, List<String> missing) {}

    public record QuotaRow(String who, Map<String, String> limits) {}

    /// `who` was above this quota within the last minute, and these consumer groups waited for it.
    public record ThrottledRow(String who, String quota, String limit, List<String> consumers) {}
}
