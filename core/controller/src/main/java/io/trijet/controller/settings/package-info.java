// SPDX-License-Identifier: Apache-2.0
/// Settings that are changed while the cluster runs. Start with `SettingsAdministration`.
@NullMarked
package io.trijet.controller.settings;

import org.jspecify.annotations.NullMarked;
