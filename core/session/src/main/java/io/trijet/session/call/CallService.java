// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import java.util.OptionalLong;

/// The service to which a transport passes its calls. Thread-safe.
@FunctionalInterface
public interface CallService {
    /// A call begins, before any request of it is read. It may be rejected at once. `timeoutNanos` is how long the
    /// client waits.
    CallListener open(Method method, Caller caller, OptionalLong timeoutNanos, Responder responder);
}
