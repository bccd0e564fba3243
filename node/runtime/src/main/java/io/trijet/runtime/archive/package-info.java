// SPDX-License-Identifier: Apache-2.0
/// The archive for kept messages: a bucket of an S3-compatible storage, or a directory that all nodes share.
///
/// Start with `Archive`, which makes lanes' calls of it. Nothing here is loaded without the key `archive`.
@NullMarked
package io.trijet.runtime.archive;

import org.jspecify.annotations.NullMarked;
