// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.protocol.message.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Fuzzes SQL92 filters. The input is an expression up to a line break, then a message's properties. The filter must
/// either reject the expression with a reason or evaluate it.
public final class SqlFilterAttack implements FuzzTarget {
    @Override
    public void attack(byte[] input) {
        var text = new String(input, StandardCharsets.UTF_8);
        int end = text.indexOf('\n');
        var properties = MessageProperties.ofEncoded(text.substring(end + 1));
        switch (SqlFilter.parse(end < 0 ? text : text.substring(0, end))) {
            case SqlFilter.Parsed.Good(var filter) -> filter.matches(properties);
            case SqlFilter.Parsed.Bad(var why) -> {
                if (why.isBlank()) throw new AssertionError("rejected without a reason");
            }
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                input(
                        "price > 10.5 AND (region IN ('eu', 'us') OR NOT (TAGS = 'it''s'))",
                        "price\u000112\u0002TAGS\u0001a"),
                input(
                        "a BETWEEN -1 AND 5E3 OR b NOT CONTAINS 'x' /* or */ AND c IS NOT NULL",
                        "a\u00013\u0002b\u0001y"),
                input("a <> TRUE AND b STARTSWITH 'x' OR c <= 7L", "a\u0001true\u0002c\u00017"));
    }

    private static byte[] input(String expression, String properties) {
        return (expression + "\n" + properties).getBytes(StandardCharsets.UTF_8);
    }
}
