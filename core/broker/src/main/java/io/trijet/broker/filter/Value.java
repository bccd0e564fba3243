// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

import java.util.function.IntPredicate;

/// Value of a subexpression for one message, with the rules for comparing two of them (RocketMQ:
/// `ComparisonExpression`).
sealed interface Value {
    record Text(String text) implements Value {}

    /// An integer. If `isInt` is set, a string that is compared with it must also parse as an `int`.
    record Whole(long number, boolean isInt) implements Value {}

    record Fraction(double number) implements Value {}

    enum Truth implements Value {
        FALSE,
        TRUE;

        static Truth of(boolean isTrue) {
            return isTrue ? TRUE : FALSE;
        }
    }

    enum None implements Value {
        /// SQL's null.
        NULL,
        /// Result of comparing incompatible values. The message does not match, whatever the rest of the
        /// filter says.
        FAULT
    }

    /// The maximum length of a string that is parsed as a number. It bounds the parsing time.
    int MAX_DIGITS = 1000;

    /// Compares two values other than `None`. Text is parsed as the other value's type.
    static Value compare(Value left, Value right, IntPredicate holds) {
        if (left instanceof Text(var text) && !(right instanceof Text)) return compare(read(text, right), right, holds);
        if (right instanceof Text(var text) && !(left instanceof Text)) {
            // As in RocketMQ, comparing a Boolean with a string fails only if the Boolean is on the left.
            if (left instanceof Truth) return None.FAULT;
            return compare(left, read(text, left), holds);
        }
        if (left == None.FAULT || right == None.FAULT) return None.FAULT;
        return Truth.of(holds.test(order(left, right)));
    }

    /// Compares two values for a relational operator. Two strings are both parsed as numbers.
    static Value compareRelational(Value left, Value right, IntPredicate holds) {
        if (left instanceof Text(var one) && right instanceof Text(var other)) {
            return compare(fraction(one), fraction(other), holds);
        }
        return compare(left, right, holds);
    }

    private static int order(Value left, Value right) {
        if (left instanceof Text(var one) && right instanceof Text(var other)) return one.compareTo(other);
        if (left instanceof Truth one && right instanceof Truth other) return one.compareTo(other);
        if (left instanceof Truth || right instanceof Truth) return -1;
        if (left instanceof Whole(long one, var _) && right instanceof Whole(long other, var _))
            return Long.compare(one, other);
        return Double.compare(toDouble(left), toDouble(right));
    }

    private static double toDouble(Value number) {
        return switch (number) {
            case Whole(long whole, var _) -> whole;
            case Fraction(double fraction) -> fraction;
            case Text _, Truth _, None _ -> throw new AssertionError(number + " is not a number");
        };
    }

    private static Value read(String text, Value like) {
        return switch (like) {
            case Whole(var _, boolean isInt) -> whole(text, isInt);
            case Fraction _ -> fraction(text);
            case Truth _ -> Truth.of(Boolean.parseBoolean(text));
            case Text _ -> new Text(text);
            case None none -> none;
        };
    }

    private static Value whole(String text, boolean isInt) {
        if (!mayBeNumber(text)) return None.FAULT;
        try {
            return new Whole(isInt ? Integer.parseInt(text) : Long.parseLong(text), isInt);
        } catch (NumberFormatException _) {
            return None.FAULT;
        }
    }

    private static Value fraction(String text) {
        if (!mayBeNumber(text)) return None.FAULT;
        try {
            return new Fraction(Double.parseDouble(text));
        } catch (NumberFormatException _) {
            return None.FAULT;
        }
    }

    /// Returns false if the text is clearly not a number. This cheap check avoids most parse exceptions.
    private static boolean mayBeNumber(String text) {
        if (text.isEmpty() || text.length() > MAX_DIGITS) return false;
        char first = text.charAt(0);
        return first <= '9' || first == 'N' || first == 'I' || first >= 0x80;
    }
}
