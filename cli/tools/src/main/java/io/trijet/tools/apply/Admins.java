// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.SettingsAdmin;
import io.trijet.tools.wire.UserAdmin;

/// The admin clients that read and change a cluster, one for each kind of resource that the files describe.
public record Admins(ClusterAdmin cluster, UserAdmin users, SettingsAdmin settings) {}
