// SPDX-License-Identifier: Apache-2.0
/// The records of the commit log as bytes. Start with `RecordLayout`, then `RecordReader` and `RecordWriter`.
/// Knows no files: members also exchange records in this layout.
@NullMarked
package io.trijet.storage.record;

import org.jspecify.annotations.NullMarked;
