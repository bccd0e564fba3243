// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

import java.util.Locale;
import java.util.Map;

/// Tokenizer for filter expressions. Works on demand, so text that the parser does not request is never
/// checked.
///
/// ```
/// name      [A-Za-z_$][A-Za-z0-9_$]*      keywords in any case, names as written
/// whole     0 | [1-9][0-9]*[lL]?
/// fraction  5.5  5.  .5  5E10  5.5e-3
/// text      'in single quotes, a quote is '' '
/// comment   -- to the end of the line     /* or a block */
/// ```
final class Tokens {
    enum Kind {
        NAME,
        WHOLE,
        FRACTION,
        TEXT,
        NOT,
        AND,
        OR,
        BETWEEN,
        IN,
        IS,
        NULL,
        TRUE,
        FALSE,
        CONTAINS,
        STARTSWITH,
        ENDSWITH,
        EQUAL,
        UNEQUAL,
        LESS,
        AT_MOST,
        GREATER,
        AT_LEAST,
        PLUS,
        MINUS,
        OPEN,
        CLOSE,
        COMMA,
        END
    }

    /// One token. `text` is its source text, or for a string literal the content between the quotes.
    record Token(Kind kind, String text, int at) {
        @Override
        public String toString() {
            return kind == Kind.END ? "the end" : "'" + text + "'";
        }
    }

    private static final Map<String, Kind> SIGNS = Map.ofEntries(
            Map.entry("=", Kind.EQUAL),
            Map.entry("<>", Kind.UNEQUAL),
            Map.entry("<", Kind.LESS),
            Map.entry("<=", Kind.AT_MOST),
            Map.entry(">", Kind.GREATER),
            Map.entry(">=", Kind.AT_LEAST),
            Map.entry("+", Kind.PLUS),
            Map.entry("-", Kind.MINUS),
            Map.entry("(", Kind.OPEN),
            Map.entry(")", Kind.CLOSE),
            Map.entry(",", Kind.COMMA));

    private static final Map<String, Kind> KEYWORDS = Map.ofEntries(
            Map.entry("NOT", Kind.NOT),
            Map.entry("AND", Kind.AND),
            Map.entry("OR", Kind.OR),
            Map.entry("BETWEEN", Kind.BETWEEN),
            Map.entry("IN", Kind.IN),
            Map.entry("IS", Kind.IS),
            Map.entry("NULL", Kind.NULL),
            Map.entry("TRUE", Kind.TRUE),
            Map.entry("FALSE", Kind.FALSE),
            Map.entry("CONTAINS", Kind.CONTAINS),
            Map.entry("STARTSWITH", Kind.STARTSWITH),
            Map.entry("ENDSWITH", Kind.ENDSWITH));

    private final String source;
    private int at;
    private int count;

    Tokens(String source) {
        this.source = source;
    }

    /// Returns the number of tokens read so far.
    int count() {
        return count;
    }

    Token next() throws BadExpressionException {
        count++;
        skipWhitespace();
        int from = at;
        if (from == source.length()) return new Token(Kind.END, "", from);
        char first = source.charAt(from);
        if (first == '\'') return text(from);
        if (isNameStart(first)) return name(from);
        boolean isFraction = first == '.' && from + 1 < source.length() && isDigit(source.charAt(from + 1));
        if (isFraction || isDigit(first)) return number(from);
        return sign(from);
    }

    private void skipWhitespace() {
        while (at < source.length()) {
            char next = source.charAt(at);
            int end = at;
            if (next == ' ' || next == '\t' || next == '\n' || next == '\r' || next == '\f') end = at + 1;
            else if (source.startsWith("--", at)) end = lineEnd();
            else if (source.startsWith("/*", at)) end = source.indexOf("*/", at + 2) + 2;
            // An unterminated comment is not treated as a comment.
            if (end <= at) return;
            at = end;
        }
    }

    /// Returns the index after the next line break, or 0 if there is none.
    private int lineEnd() {
        for (int i = at; i < source.length(); i++)
            if (source.charAt(i) == '\n' || source.charAt(i) == '\r') return i + 1;
        return 0;
    }

    private Token text(int from) throws BadExpressionException {
        int end = source.indexOf('\'', from + 1);
        int pair = -1;
        while (end >= 0 && source.startsWith("''", end)) {
            pair = end;
            end = source.indexOf('\'', end + 2);
        }
        // The last doubled quote may instead close this string and open another.
        if (end < 0) end = pair;
        if (end < 0) throw new BadExpressionException(from, "unterminated string: the closing quote is missing");
        at = end + 1;
        return new Token(Kind.TEXT, source.substring(from + 1, end).replace("''", "'"), from);
    }

    private Token name(int from) {
        while (at < source.length() && (isNameStart(source.charAt(at)) || isDigit(source.charAt(at)))) at++;
        var name = source.substring(from, at);
        return new Token(KEYWORDS.getOrDefault(name.toUpperCase(Locale.ROOT), Kind.NAME), name, from);
    }

    private Token number(int from) {
        int digits = afterDigits(from);
        boolean hasPoint = digits < source.length() && source.charAt(digits) == '.';
        int mantissa = hasPoint ? afterDigits(digits + 1) : digits;
        int end = afterExponent(mantissa);
        if (hasPoint || end > mantissa) {
            at = end;
            return new Token(Kind.FRACTION, source.substring(from, end), from);
        }
        // A leading 0 is a complete number; further digits start the next token.
        at = source.charAt(from) == '0' ? from + 1 : digits;
        var whole = new Token(Kind.WHOLE, source.substring(from, at), from);
        boolean isLong = source.charAt(from) != '0' && at < source.length() && "lL".indexOf(source.charAt(at)) >= 0;
        if (isLong) at++;
        return whole;
    }

    private int afterDigits(int from) {
        int end = from;
        while (end < source.length() && isDigit(source.charAt(end))) end++;
        return end;
    }

    /// Returns the index after the exponent that starts at `from`, or `from` if there is no complete exponent.
    private int afterExponent(int from) {
        if (from == source.length() || "eE".indexOf(source.charAt(from)) < 0) return from;
        boolean isSigned = from + 1 < source.length() && "+-".indexOf(source.charAt(from + 1)) >= 0;
        int digits = from + (isSigned ? 2 : 1);
        int end = afterDigits(digits);
        return end > digits ? end : from;
    }

    private Token sign(int from) throws BadExpressionException {
        for (int length = Math.min(2, source.length() - from); length > 0; length--) {
            var sign = source.substring(from, from + length);
            var kind = SIGNS.get(sign);
            if (kind == null) continue;
            at = from + length;
            return new Token(kind, sign, from);
        }
        throw new BadExpressionException(
                from, "'" + Character.toString(source.codePointAt(from)) + "' is not allowed outside quotes");
    }

    private static boolean isNameStart(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '$';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
