// SPDX-License-Identifier: Apache-2.0
/// One call of a version 5 client: who makes it, what it may do, until when it wants an answer, and how its
/// requests reach the broker. Start with `Call`.
@NullMarked
package io.trijet.session.call;

import org.jspecify.annotations.NullMarked;
