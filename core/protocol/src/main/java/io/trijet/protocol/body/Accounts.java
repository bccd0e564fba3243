// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// The accounts of a consumer group or topic on one broker name, and the drops that may affect them. A topic's list
/// starts with an account for the group `Drop.ANY`, which has only the delayed and undecided messages.
///
/// If `isComplete` is false, the replica is still counting the messages that wait outside the queues, and omits them.
/// If `countsDrops` is false, an upgrade is unfinished and most drops are missing. The leader fills in `resets` if the
/// request names a group. `omitsGroups` means that the topic has further groups that the user may not see.
public record Accounts(
        List<Account> accounts,
        List<Drop> drops,
        List<PendingReset> resets,
        boolean isComplete,
        boolean countsDrops,
        boolean omitsGroups)
        implements JsonBody {
    public Accounts {
        accounts = List.copyOf(accounts);
        drops = List.copyOf(drops);
        resets = List.copyOf(resets);
    }

    public static Accounts fromJson(JsonValue value) {
        var object = JsonObject.asObject("accounts", value);
        return new Accounts(
                object.list("accounts", Account::fromJson),
                object.list("drops", Drop::fromJson),
                object.list("resets", PendingReset::fromJson),
                object.bool("complete", false),
                object.bool("countsDrops", false),
                object.bool("omitsGroups", false));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("accounts", accounts, Account::toJson)
                .put("drops", drops, Drop::toJson)
                .put("resets", resets, PendingReset::toJson)
                .put("complete", isComplete)
                .put("countsDrops", countsDrops)
                .put("omitsGroups", omitsGroups)
                .build();
    }
}
