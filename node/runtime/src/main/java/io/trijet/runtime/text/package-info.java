// SPDX-License-Identifier: Apache-2.0
/// Text that the node writes: pages of JSON (`JsonPage`), tables for people (`Table`), and refusals in the log,
/// counted and not one by one (`RefusalLog`). Imports no other package of this module.
@NullMarked
package io.trijet.runtime.text;

import org.jspecify.annotations.NullMarked;
