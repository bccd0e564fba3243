// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.SettingsAdmin;
import io.trijet.tools.wire.UserAdmin;

/// The ways to ask a cluster and to change it, one for each kind of things that files describe.
public record Admins(ClusterAdmin cluster, UserAdmin users, SettingsAdmin settings) {}
