// SPDX-License-Identifier: Apache-2.0
/// Administrative changes as values. Start with `Edit`, which names only what it changes, and `EditResult`. Independent
/// of the frames that carry them.
@NullMarked
package io.trijet.protocol.edit;

import org.jspecify.annotations.NullMarked;
