// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

/// The reason why a list of edits was rejected. None of them takes effect.
public sealed interface EditRejection extends EditResult.Failed {
    /// A resource is no longer in its `ExpectedState`.
    record Conflict(int code, String remark) implements EditRejection {}

    record NotFound(int code, String remark) implements EditRejection {}

    record AlreadyExists(int code, String remark) implements EditRejection {}

    /// A value breaks a rule, or the result would exceed a limit.
    record Invalid(int code, String remark) implements EditRejection {}

    /// The sender lacks a permission.
    record Denied(int code, String remark) implements EditRejection {}

    /// The cluster is overloaded or short of memory.
    record Busy(int code, String remark) implements EditRejection {}

    /// The broker does not know the request, or the cluster's upgrade is not finished.
    record Unsupported(int code, String remark) implements EditRejection {}
}
