// SPDX-License-Identifier: Apache-2.0
/// One call of a version 5 client: its caller, its permissions, its deadline, and how its requests reach the broker.
/// Start with `Call`.
@NullMarked
package io.trijet.session.call;

import org.jspecify.annotations.NullMarked;
