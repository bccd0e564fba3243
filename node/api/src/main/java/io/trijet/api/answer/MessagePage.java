// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Messages as the console shows them: the response of `GET /v1/console/messages` and `dead-letters`. `next` is where
/// the next page begins, if there is one.
public record MessagePage(List<ListedMessage> messages, Optional<String> next) {
    /// Only dead letters have `sentAgainAtMillis`: the times at which they were redriven.
    public record ListedMessage(
            @JsonUnwrapped FoundMessage message,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Long>> sentAgainAtMillis) {}

    /// `id` names its place.
    public record FoundMessage(
            String id,
            Optional<String> uniqueKey,
            String topic,
            @JsonProperty("group") String brokerName,
            int queue,
            long offset,
            Optional<String> keys,
            Optional<String> tag,
            long bornAtMillis,
            String bornHost,
            long storedAtMillis,
            int tries,
            Map<String, String> properties,
            Optional<BodyText> body) {}

    /// The whole body as it is stored, in Base64. `compression` is how the client compressed it, if it did.
    public record StoredBody(String base64, Optional<String> compression) {}

    /// The beginning of a message's body as text: UTF-8, or hexadecimal digits of anything else.
    ///
    /// `encoding` is `utf-8`, `hex`, or how the client compressed the body: the digits are those of the compressed
    /// bytes, which a node never unpacks. `storedBytes` is the size of the stored body.
    public record BodyText(String text, String encoding, long storedBytes, boolean isWhole) {}
}
