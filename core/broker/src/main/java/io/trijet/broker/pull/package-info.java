// SPDX-License-Identifier: Apache-2.0
/// Pulls: a request is validated, located in its queue, and answered with stored bytes, or waits there for a message.
///
/// Start with `PullHandler` and `PullServer`. `PullAdmission` decides whether a pull may be served, `OffsetRule` what
/// its offset means, and `PullScan` which messages it receives; `PullAnswers` reads the bytes from the log, `LongPolls`
/// holds the waiting pulls, and `ReplicaAdvice` redirects a consumer to another replica. `PullableQueues` is what
/// consumers may see: everything below the safe end. Followers also serve pulls, but only a leader may declare an
/// offset invalid.
///
/// Messages that are not in the page cache form a `ColdBatch`, which `ConsumerLoads` loads while `ColdPulls` holds the
/// pull.
@NullMarked
package io.trijet.broker.pull;

import org.jspecify.annotations.NullMarked;
