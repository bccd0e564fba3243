// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.setting.DeclaredSettings;
import io.trijet.protocol.setting.Requirement;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Checks the config of a topic or consumer group against the declarations of its settings, for a cluster with the
/// given feature level and mode.
record DeclarationRules(FeatureLevel level, ReplicationMode mode) {
    /// Validates the settings in `config`. Attributes that it had `before` with the same text stay valid.
    <C extends NamedConfig<C>> Optional<EditRejection> validate(
            DeclaredSettings<C> settings, C config, Map<String, String> before) {
        return settings.validateAttributes(config, before)
                .or(() -> settings.validateFields(config))
                .map(Rejections::invalid)
                .or(() -> Rejections.first(settings.requirementsIn(config), this::require));
    }

    Optional<EditRejection> require(Requirement needed) {
        if (needed.needsRaft() && mode != ReplicationMode.RAFT)
            return Optional.of(Rejections.invalid(needed.subject() + " need mode raft, but this cluster has mode "
                    + mode.name().toLowerCase(Locale.ROOT)));
        return level.rejection(needed.level(), needed.subject()).map(tooLow -> Rejections.invalid(tooLow.message()));
    }
}
