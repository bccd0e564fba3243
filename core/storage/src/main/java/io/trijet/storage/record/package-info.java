// SPDX-License-Identifier: Apache-2.0
/// The byte layout of the commit log's records. Start with `RecordLayout`, then `RecordReader` and `RecordWriter`.
/// Independent of files: members also exchange records in this layout.
@NullMarked
package io.trijet.storage.record;

import org.jspecify.annotations.NullMarked;
