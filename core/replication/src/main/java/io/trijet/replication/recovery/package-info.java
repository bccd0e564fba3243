// SPDX-License-Identifier: Apache-2.0
/// Recovery with the help of other members: `RangeRepair` fetches damaged ranges of the log, and `RollbackDetector`
/// detects an older copy of a data directory. Imports no role.
@NullMarked
package io.trijet.replication.recovery;

import org.jspecify.annotations.NullMarked;
