// SPDX-License-Identifier: Apache-2.0
/// Applications that send and consume while a test breaks nodes: `Application` with remoting clients, `GrpcTraffic`
/// with
/// those of version 5. Both send through `SendingApplication`; `Sends` waits for one and judges its failures.
@NullMarked
package io.trijet.integration.traffic;

import org.jspecify.annotations.NullMarked;
