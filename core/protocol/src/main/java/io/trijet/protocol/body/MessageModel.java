// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

/// Clustering or broadcasting: members of a group share the messages, or each gets all (RocketMQ:
/// `MessageModel`).
public enum MessageModel {
    BROADCASTING,
    CLUSTERING,
    LITE_SELECTIVE
}
