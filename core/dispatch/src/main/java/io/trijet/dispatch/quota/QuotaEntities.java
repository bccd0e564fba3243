// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The quota entities that a request is charged to: its user, client, topic and consumer group, as far as they have
/// quotas. `group` is that of a pull or pop, whether or not it has a quota.
record QuotaEntities(List<Entity> all, @Nullable String group) {
    record Entity(SettingScope who, QuotaTable.Limits limits, Usage usage) {}

    /// A quota that an entity has exceeded. `waitNanos` is how long the entity must pause to get back within the
    /// quota. `group` is the throttled consumer group, or null for a send.
    record Violation(
            Entity entity,
            QuotaKind kind,
            long waitNanos,
            @Nullable String group) {
        SettingScope who() {
            return entity.who;
        }

        long limit() {
            return entity.limits.of(kind);
        }
    }

    QuotaEntities {
        all = List.copyOf(all);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /// Returns the violation with the longest delay, or empty if none of these rates is exceeded.
    Optional<Violation> worst(List<QuotaKind> rates, long nowNanos) {
        Violation worst = null;
        for (var entity : all) {
            for (var rate : rates) {
                long limit = entity.limits.of(rate);
                if (limit == QuotaKind.UNLIMITED) continue;
                long wait = entity.usage.of(rate).waitNanos(limit, nowNanos);
                if (wait > (worst == null ? 0 : worst.waitNanos)) worst = new Violation(entity, rate, wait, group);
            }
        }
        return Optional.ofNullable(worst);
    }

    void take(QuotaKind rate, long amount, long nowNanos) {
        for (var entity : all) {
            long limit = entity.limits.of(rate);
            if (limit != QuotaKind.UNLIMITED) entity.usage.of(rate).take(amount, limit, nowNanos);
        }
    }
}
