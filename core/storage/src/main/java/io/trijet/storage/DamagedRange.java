// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// Damage as operators see it: `file`, a segment or a kept file, has the log's records in `[from, until)`, and some of
/// them cannot be read until it is repaired.
public record DamagedRange(String file, long from, long until, String why) {}
