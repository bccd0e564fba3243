// SPDX-License-Identifier: Apache-2.0
/// The command `trijet backup`, and a backup as `trijet restore` reads it: HTTP, real files and progress for what
/// `broker.backup` decides.
@NullMarked
package io.trijet.offline.backup;

import org.jspecify.annotations.NullMarked;
