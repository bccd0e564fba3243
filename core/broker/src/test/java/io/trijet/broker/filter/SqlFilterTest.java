// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.filter.SqlFilter.Parsed;
import io.trijet.protocol.message.MessageProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class SqlFilterTest {
    private static final MessageProperties MESSAGE = MessageProperties.ofEncoded(
            "n=5 big=3000000000 f=2.5 s=abc q=it's yes=true no=FALSE neg=-3 TAGS=order KEYS=k1 $_x9=1"
                    .replace('=', '\u0001')
                    .replace(' ', '\u0002'));

    /// `matches`, `passes by` or `refused`, a bar, and the filter.
    static List<String> rocketmq() {
        try (var rows = SqlFilterTest.class.getResourceAsStream("rocketmq.txt")) {
            if (rows == null) throw new AssertionError("rocketmq.txt is missing");
            return new String(rows.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("rocketmq")
    void filters_evaluate_as_in_rocketmq(String row) {
        int bar = row.indexOf('|');
        var said = switch (SqlFilter.parse(row.substring(bar + 1).strip())) {
            case Parsed.Good(var filter) -> filter.matches(MESSAGE) ? "matches" : "passes by";
            case Parsed.Bad _ -> "refused";
        };
        assertThat(said).isEqualTo(row.substring(0, bar).strip());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    n >                    |  4 | expected a value, found the end
                    n = 5 AND (s = 'x'     | 19 | expected an operator or ')', found the end
                    n == 5                 |  4 | expected a value, found '='
                    n != 5                 |  3 | '!' is not allowed outside quotes
                    s = 'abc               |  5 | unterminated string: the closing quote is missing
                    n IN (5)               |  7 | expected a quoted string, found '5'
                    n IN ('5'              | 10 | expected ',' or ')', found the end
                    5 IN ('5')             |  3 | IN must follow a property name
                    n NOT 5                |  7 | expected BETWEEN, IN, CONTAINS, STARTSWITH or ENDSWITH, found '5'
                    n IS 5                 |  6 | expected NULL or NOT NULL, found '5'
                    n = 5 AND 7            | 11 | expected a comparison, found a value
                    n < 'abc'              |  3 | '<' compares numbers and properties only
                    n = NULL               |  3 | nothing equals NULL: use IS NULL or IS NOT NULL
                    TRUE = 1               |  6 | TRUE and FALSE cannot be compared with a string or a number
                    n BETWEEN 9 AND 1      |  3 | BETWEEN needs the smaller number first
                    n > 0.0                |  5 | '0.0' is too small: write 0
                    n > 1e999              |  5 | '1e999' is too large
                    n = 9223372036854775808 | 5 | '9223372036854775808' is greater than 9223372036854775807
                    """)
    void a_rejection_says_where_the_fault_is(String filter, int character, String why) {
        assertThat(SqlFilter.parse(filter))
                .isEqualTo(new Parsed.Bad("invalid SQL filter at character " + character + ": " + why));
    }

    @Test
    void the_length_of_a_filter_is_limited() {
        var longest = "n = 5 OR s = '" + "x".repeat(SqlFilter.MAX_CHARACTERS - 15) + "'";
        assertThat(SqlFilter.parse(longest)).isInstanceOf(Parsed.Good.class);
        assertThat(SqlFilter.parse(longest + " "))
                .isEqualTo(new Parsed.Bad("the SQL filter has 16385 characters; the maximum is 16384"));
    }

    @Test
    void the_nesting_depth_of_a_filter_is_limited() {
        int max = SqlFilter.MAX_LEVELS;
        var tooDeep = "more than 100 levels of nesting";
        assertThat(parsed("(".repeat(max - 1) + "n" + ")".repeat(max - 1))).isEqualTo("good");
        assertThat(parsed("(".repeat(max) + "n" + ")".repeat(max))).endsWith(tooDeep);
        assertThat(parsed("NOT ".repeat(max - 1) + "n")).isEqualTo("good");
        assertThat(parsed("NOT ".repeat(max) + "n")).endsWith(tooDeep);
        assertThat(parsed("n = 5" + " = TRUE".repeat(max))).isEqualTo("good");
        assertThat(parsed("n = 5" + " = TRUE".repeat(max + 1))).endsWith(tooDeep);
    }

    @Test
    void a_chain_of_or_terms_does_not_count_as_nesting() {
        var many = String.join(" OR ", Collections.nCopies(1500, "n = 4")) + " OR n = 5";
        assertThat(SqlFilter.parse(many))
                .isInstanceOfSatisfying(
                        Parsed.Good.class,
                        good -> assertThat(good.filter().matches(MESSAGE)).isTrue());
    }

    @Test
    void nested_ranges_evaluate_their_operand_once() throws BadExpressionException {
        var reads = new AtomicInteger();
        var properties = new AbstractMap<String, String>() {
            @Override
            public Set<Map.Entry<String, String>> entrySet() {
                reads.incrementAndGet();
                return Set.of(Map.entry("n", "5"));
            }
        };
        var nested = "-(".repeat(20) + "n BETWEEN 1 AND 9" + ") BETWEEN 1 AND 9) NOT BETWEEN 1 AND 9".repeat(10);

        assertThat(new Parser(nested).parse().evaluate(properties)).isEqualTo(Value.None.NULL);
        assertThat(reads).hasValue(1);
    }

    private static String parsed(String filter) {
        return switch (SqlFilter.parse(filter)) {
            case Parsed.Good _ -> "good";
            case Parsed.Bad(var why) -> why;
        };
    }

    @Test
    void a_long_literal_is_charged_as_text_and_not_as_a_tree() {
        var literal = (SqlFilter.Parsed.Good) SqlFilter.parse("a = '" + "x".repeat(4_000) + "'");
        var tree = (SqlFilter.Parsed.Good) SqlFilter.parse("a=b OR ".repeat(570) + "a=b");

        assertThat(literal.filter().roughBytes()).isBetween(8_000, 9_000);
        assertThat(tree.filter().roughBytes()).isGreaterThan(100_000);
    }
}
