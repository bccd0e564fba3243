// SPDX-License-Identifier: Apache-2.0
/// The contract of a fuzz target (`FuzzTarget`), and the requests that mutation begins with.
/// Imported by every target, so it imports none.
@NullMarked
package io.trijet.fuzz.input;

import org.jspecify.annotations.NullMarked;
