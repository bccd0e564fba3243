// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

/// The request of a member that has kept messages up to `point` and wants those of records up to `until`: for the file
/// numbered `file` from `offset` on, or for the beginning of the next file.
public record KeptFetchRequest(KeptPoint point, long until, long file, long offset) {}
