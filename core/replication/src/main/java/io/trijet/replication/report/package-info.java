// SPDX-License-Identifier: Apache-2.0
/// The reports that nodes send each other about themselves: `ReportChannel` carries each kind, and `LatestReports`
/// keeps them until they are stale.
@NullMarked
package io.trijet.replication.report;

import org.jspecify.annotations.NullMarked;
