// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

/// The identity of a gRPC client. A client chooses its own id and others can learn it, so the same id under a different
/// user is a different client. `user` is empty if the calls are not signed.
public record ClientKey(String user, String id) {}
