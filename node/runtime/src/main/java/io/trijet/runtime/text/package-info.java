// SPDX-License-Identifier: Apache-2.0
/// Text that the node writes: JSON objects (`JsonPage`), human-readable tables (`Table`), and rate-limited log lines
/// about rejections (`RejectionLog`). Imports no other package of this module.
@NullMarked
package io.trijet.runtime.text;

import org.jspecify.annotations.NullMarked;
