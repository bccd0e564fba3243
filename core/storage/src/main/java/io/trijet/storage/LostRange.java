// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// The bytes `[from, until)` that this log has lost although they were durable. They must come from a replica
/// before this member counts again. Remembered across restarts.
public record LostRange(long from, long until) {}
