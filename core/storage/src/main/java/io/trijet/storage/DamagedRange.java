// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// Damage as reported to operators: `file`, a segment or a kept file, holds the log's records in `[from, until)`, and
/// some of them are unreadable until it is repaired.
public record DamagedRange(String file, long from, long until, String why) {}
