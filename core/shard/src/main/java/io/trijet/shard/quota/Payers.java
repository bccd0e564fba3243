// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The quota entities that a request is charged to: its user, client, topic and consumer group, as far as they have
/// quotas. `group` is that of a pull or pop, whether or not it has a quota.
record Payers(List<Payer> all, @Nullable String group) {
    record Payer(SettingScope who, QuotaTable.Limits limits, Usage usage) {}

    /// Somebody is above this quota, and keeps it again after this time if nothing more comes. `group` waits for it.
    record Excess(
            Payer payer,
            QuotaKind kind,
            long waitNanos,
            @Nullable String group) {
        SettingScope who() {
            return payer.who;
        }

        long limit() {
            return payer.limits.of(kind);
        }
    }

    Payers {
        all = List.copyOf(all);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /// The one that takes longest to be over; empty if all these quotas are kept.
    Optional<Excess> worst(List<QuotaKind> rates, long nowNanos) {
        Excess worst = null;
        for (var payer : all) {
            for (var rate : rates) {
                long limit = payer.limits.of(rate);
                if (limit == QuotaKind.UNLIMITED) continue;
                long wait = payer.usage.of(rate).waitNanos(limit, nowNanos);
                if (wait > (worst == null ? 0 : worst.waitNanos)) worst = new Excess(payer, rate, wait, group);
            }
        }
        return Optional.ofNullable(worst);
    }

    void take(QuotaKind rate, long amount, long nowNanos) {
        for (var payer : all) {
            long limit = payer.limits.of(rate);
            if (limit != QuotaKind.UNLIMITED) payer.usage.of(rate).take(amount, limit, nowNanos);
        }
    }
}
