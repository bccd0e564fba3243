// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.cluster.config.AccessSettings;
import io.trijet.protocol.access.Credentials;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Appender;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.User;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the configured super user while the cluster has none that can authenticate (RocketMQ:
/// `initAuthenticationUser`).
///
/// Owned by the first shard's lane, on its leader. Checks once a second, so no transient failure prevents it
/// permanently. A cluster restored with a different key cannot decrypt the secrets of its old users, so it gets this
/// user again.
public final class FirstUser implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(FirstUser.class);

    private final AccessSettings settings;
    private final FeatureLevel level;
    private final StateMachine machine;
    private final Appender appender;
    private final SharedCatalog shared;
    /// The last access table found to contain a usable super user, which need not be checked again.
    private @Nullable AccessTable checkedTable;
    /// The most recently logged reason why `first-user-file` is ignored.
    private String loggedReason = "";

    public FirstUser(
            AccessSettings settings,
            FeatureLevel level,
            StateMachine machine,
            Appender appender,
            SharedCatalog shared) {
        this.settings = settings;
        this.level = level;
        this.machine = machine;
        this.appender = appender;
        this.shared = shared;
    }

    /// Creates the user on becoming leader, before any request is served: until a super user exists, a permissive
    /// cluster lets anyone create one.
    @Override
    public void leadership(Leadership leadership) {
        if (leadership instanceof Leadership.Leading) everySecond();
    }

    @Override
    public void everySecond() {
        if (settings.firstUser().isPresent()) ensureSuperUser();
    }

    private void ensureSuperUser() {
        var table = machine.state().catalog().access();
        boolean isTooEarly = level.rejection("users").isPresent();
        if (table == checkedTable || isTooEarly) return;
        var first = settings.firstUser().orElseThrow();
        if (hasSuperUser(table)) {
            if (!shared.isKnown()) return;
            checkedTable = table;
            reportUnused(table, first);
            return;
        }
        if (!appender.isOpen()) return;
        var sealed = settings.secrets().seal(first.user(), first.secret());
        LOG.info("first super user created name={}", first.user());
        machine.propose(new StateChange.UserPut(new User(first.user(), sealed, true, true)), AppendListener.NOBODY);
    }

    /// Warns if the credentials in `first-user-file` differ from the existing super user's. The file is then
    /// ignored, which may surprise an operator who has edited it.
    private void reportUnused(AccessTable table, Credentials first) {
        var user = table.user(first.user());
        var reason = "";
        if (user == null || !user.isSuper()) reason = "the cluster has a different super user";
        else if (!settings.secrets().open(user.name(), user.sealedSecret()).equals(Optional.of(first.secret())))
            reason = "this user has a different secret";
        if (!reason.isEmpty() && !reason.equals(loggedReason))
            LOG.warn(
                    "first-user-file is ignored name={} reason=\"{}\": set a new secret with"
                            + " 'trijet user secret', or with 'trijet user recover' if the old one is lost",
                    first.user(),
                    reason);
        loggedReason = reason;
    }

    private boolean hasSuperUser(AccessTable table) {
        return table.users().stream()
                .anyMatch(user -> user.isSuper()
                        && user.isEnabled()
                        && settings.secrets()
                                .open(user.name(), user.sealedSecret())
                                .isPresent());
    }
}
