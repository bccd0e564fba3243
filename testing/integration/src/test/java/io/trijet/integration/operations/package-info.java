// SPDX-License-Identifier: Apache-2.0
/// Operations on a whole cluster: backup and restore, alerts, and data of released versions.
/// Start with `BackupTest` and `StoredSet`.
@NullMarked
package io.trijet.integration.operations;

import org.jspecify.annotations.NullMarked;
