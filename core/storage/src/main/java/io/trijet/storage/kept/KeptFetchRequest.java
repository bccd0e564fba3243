// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

/// A request for the kept messages between `point`, up to which the requester has them, and the position `until`. It
/// asks for the file numbered `file` from `offset` on, or else for the start of the next file.
public record KeptFetchRequest(KeptPoint point, long until, long file, long offset) {}
