// SPDX-License-Identifier: Apache-2.0
/// The contract of a fuzz target (`FuzzTarget`), and the seed requests for mutation. Every target imports this package,
/// so it imports none of them.
@NullMarked
package io.trijet.fuzz.input;

import org.jspecify.annotations.NullMarked;
