// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

/// One send that returned `SEND_OK`, and its assigned queue and offset. `attempts` is how often the client sent it, and
/// thus how often it may be stored.
public record Acknowledged(SentMessageId id, QueueName queue, long offset, String messageId, int attempts) {
    public MessagePlace place() {
        return new MessagePlace(queue, offset);
    }
}
