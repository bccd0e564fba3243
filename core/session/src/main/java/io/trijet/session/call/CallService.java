// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import java.util.OptionalLong;

/// The service to which a transport passes its calls. Thread-safe.
@FunctionalInterface
public interface CallService {
    /// Called when a call starts, before any of its requests is read. May reject the call immediately.
    /// `timeoutNanos` is the client's timeout.
    CallListener open(Method method, Caller caller, OptionalLong timeoutNanos, Responder responder);
}
