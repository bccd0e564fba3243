// SPDX-License-Identifier: Apache-2.0
/// The command `trijet backup`, and a backup as `trijet restore` reads it. Provides HTTP, real files and progress
/// output for the logic in `broker.backup`.
@NullMarked
package io.trijet.offline.backup;

import org.jspecify.annotations.NullMarked;
