// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// The bytes `[from, until)` that this log has lost although they were durable. They must be refetched from a replica
/// before this member counts toward the quorum again. Persisted across restarts.
public record LostRange(long from, long until) {}
