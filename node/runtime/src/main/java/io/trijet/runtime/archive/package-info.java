// SPDX-License-Identifier: Apache-2.0
/// The archive for kept messages: a bucket of an S3-compatible storage, or a directory that all nodes share.
///
/// Start with `Archive`, which runs the lanes' calls to it. Nothing here is loaded unless the key `archive` is set.
@NullMarked
package io.trijet.runtime.archive;

import org.jspecify.annotations.NullMarked;
