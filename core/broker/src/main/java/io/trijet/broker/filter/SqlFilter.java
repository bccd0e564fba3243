// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageProperties;
import java.util.HashMap;

/// A parsed SQL92 expression over message properties (RocketMQ: `SqlFilter`, `SelectorParser.jj`). Immutable.
///
/// It accepts and matches exactly what RocketMQ 5.5.0 does, even where that is surprising: `NOT` binds tighter than
/// `=`, a property is parsed as the type of the number it is compared with, an impossible comparison makes the whole
/// filter fail to match, and text after a complete expression is ignored.
public final class SqlFilter {
    /// The expression type of SQL subscriptions.
    public static final String TYPE = "SQL92";

    public static final int MAX_CHARACTERS = 16_384;
    /// The maximum nesting depth of parentheses, signs, `NOT`s and chained comparisons.
    public static final int MAX_LEVELS = 100;

    private static final int FIXED_BYTES = 256;
    /// The estimated heap size per token: the average of an operand (a node with a string) and an operator.
    private static final int TOKEN_BYTES = 48;

    /// Result of parsing a filter.
    public sealed interface Parsed {
        record Good(SqlFilter filter) implements Parsed {}

        /// An invalid filter; `why` locates the error.
        record Bad(String why) implements Parsed {}
    }

    private final Expression expression;
    private final int propertyUses;
    private final int tokens;
    private final int characters;

    private SqlFilter(Expression expression, int propertyUses, int tokens, int characters) {
        this.expression = expression;
        this.propertyUses = propertyUses;
        this.tokens = tokens;
        this.characters = characters;
    }

    /// Parses the filter of a subscription that does not use a tag expression.
    public static Parsed of(Subscription subscription) {
        return subscription.expressionType().equals(TYPE)
                ? parse(subscription.expression())
                : new Parsed.Bad("the broker filters by " + Subscription.TAG + " and " + TYPE + ", not by "
                        + subscription.expressionType());
    }

    public static Parsed parse(String text) {
        if (text.length() > MAX_CHARACTERS) {
            return new Parsed.Bad(
                    "the SQL filter has " + text.length() + " characters; the maximum is " + MAX_CHARACTERS);
        }
        try {
            var parser = new Parser(text);
            var expression = parser.parse();

            return new Parsed.Good(
                    new SqlFilter(expression, parser.propertyUses(), parser.tokenCount(), text.length()));
        } catch (BadExpressionException e) {
            return new Parsed.Bad(String.valueOf(e.getMessage()));
        }
    }

    /// Returns true if the expression evaluates to true. A null result does not match.
    public boolean matches(MessageProperties properties) {
        var values = new HashMap<String, String>();
        properties.forEach(values::put);
        return expression.evaluate(values) == Value.Truth.TRUE;
    }

    /// Returns an upper bound on the bytes that `matches` reads: it may scan all properties for each property
    /// reference.
    public long readBytes(MessageProperties properties) {
        return (1L + propertyUses) * properties.encodedBytes();
    }

    /// Returns the fixed cost of `matches`, expressed as the number of bytes that could be read in the same time.
    public int evaluationBytes() {
        return FIXED_BYTES + 32 * characters;
    }

    /// Returns the approximate heap size of this filter.
    public int roughBytes() {
        return FIXED_BYTES + TOKEN_BYTES * tokens + 2 * characters;
    }
}
