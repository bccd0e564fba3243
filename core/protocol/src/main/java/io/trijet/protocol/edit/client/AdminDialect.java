// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import io.trijet.protocol.Frame;
import io.trijet.protocol.name.ClientVersion;

/// The administrative requests that a cluster knows. They cannot be probed, because some RocketMQ 4 brokers never
/// respond to an unknown request code.
public enum AdminDialect {
    /// A Trijet cluster that supports `EditRequest`. It rejects such requests until its upgrade is finished.
    EDITS,
    /// RocketMQ 5, or a Trijet version that does not support `EditRequest`.
    VERSION_5,
    /// RocketMQ 4, which can neither describe one topic nor write several in one request.
    VERSION_4;

    /// The header field by which a response to `GET_BROKER_CLUSTER_INFO` advertises edit requests.
    public static final String EDITS_FIELD = "trijetEdits";

    /// Returns the dialect of the cluster that sent this response to `GET_BROKER_CLUSTER_INFO`.
    public static AdminDialect of(Frame clusterInfo) {
        if (clusterInfo.fields().get(EDITS_FIELD) != null) return EDITS;
        return clusterInfo.version() >= ClientVersion.number("5.0.0") ? VERSION_5 : VERSION_4;
    }
}
