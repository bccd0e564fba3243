// SPDX-License-Identifier: Apache-2.0
/// The calls of producers. Start with `Producing`.
@NullMarked
package io.trijet.session.send;

import org.jspecify.annotations.NullMarked;
