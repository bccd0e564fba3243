// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

/// A name or value that breaks a rule of its own, whatever the state of the cluster. `message` says which rule.
///
/// It has no code, because remoting, gRPC and the commands each report it with their own.
public record InvalidValue(String message) {}
