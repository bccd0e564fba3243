// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

import io.trijet.broker.filter.Value.None;
import io.trijet.broker.filter.Value.Truth;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/// One node of a filter's tree (RocketMQ: the classes of `filter.expression`).
sealed interface Expression {
    Value evaluate(Map<String, String> properties);

    /// An expression whose value is true, false or null, never text or a number.
    sealed interface Condition extends Expression {}

    record Constant(Value value) implements Expression {
        static final Constant NULL = new Constant(None.NULL);

        /// Returns true for strings and numbers, which are valid only as operands of a comparison.
        boolean isOperand() {
            return value instanceof Value.Text || isNumber();
        }

        boolean isNumber() {
            return value instanceof Value.Whole || value instanceof Value.Fraction;
        }

        @Override
        public Value evaluate(Map<String, String> properties) {
            return value;
        }
    }

    record Property(String name) implements Expression {
        @Override
        public Value evaluate(Map<String, String> properties) {
            var value = properties.get(name);
            return value == null ? None.NULL : new Value.Text(value);
        }
    }

    /// The unary minus operator. Applied to a property, it yields null, even if the property's text is numeric.
    record Negated(Expression of) implements Expression {
        @Override
        public Value evaluate(Map<String, String> properties) {
            return switch (of.evaluate(properties)) {
                case Value.Whole(long number, boolean isInt) -> new Value.Whole(-number, isInt);
                case Value.Fraction(double number) -> new Value.Fraction(-number);
                case Value.Text _, Truth _ -> None.NULL;
                case None none -> none;
            };
        }
    }

    /// A property used by itself as a condition. Evaluates to false if the property exists, and to null otherwise.
    record Bare(Property property) implements Condition {
        @Override
        public Value evaluate(Map<String, String> properties) {
            return properties.containsKey(property.name) ? Truth.FALSE : None.NULL;
        }
    }

    record Not(Expression condition) implements Condition {
        @Override
        public Value evaluate(Map<String, String> properties) {
            var value = condition.evaluate(properties);
            return value instanceof Truth truth ? Truth.of(truth == Truth.FALSE) : value;
        }
    }

    /// A chain of `AND`s or `OR`s. `decisive` is the short-circuit value: false for `AND`, true for `OR`. If no
    /// operand has that value, a null operand makes the result null.
    record Junction(List<Expression> conditions, Truth decisive) implements Condition {
        public Junction {
            conditions = List.copyOf(conditions);
        }

        @Override
        public Value evaluate(Map<String, String> properties) {
            Value result = Truth.of(decisive == Truth.FALSE);
            for (var condition : conditions) {
                var value = condition.evaluate(properties);
                if (value == decisive || value == None.FAULT) return value;
                if (value == None.NULL) result = value;
            }
            return result;
        }
    }

    record Equal(Expression left, Expression right) implements Condition {
        @Override
        public Value evaluate(Map<String, String> properties) {
            var one = left.evaluate(properties);
            var other = right.evaluate(properties);
            if (one == None.FAULT || other == None.FAULT) return None.FAULT;
            if (one == None.NULL) return other == None.NULL ? Truth.TRUE : None.NULL;
            return other == None.NULL ? Truth.FALSE : Value.compare(one, other, order -> order == 0);
        }
    }

    record Relational(Expression left, Expression right, IntPredicate holds) implements Condition {
        @Override
        public Value evaluate(Map<String, String> properties) {
            var one = left.evaluate(properties);
            if (one instanceof None) return one;
            var other = right.evaluate(properties);
            return other instanceof None ? other : Value.compareRelational(one, other, holds);
        }
    }

    /// A range test. It evaluates its operand once, because the time would otherwise double with each nested range.
    record Between(Expression of, Expression low, Expression high) implements Condition {
        @Override
        public Value evaluate(Map<String, String> properties) {
            var value = new Constant(of.evaluate(properties));
            var bounds = List.<Expression>of(
                    new Relational(value, low, order -> order >= 0), new Relational(value, high, order -> order <= 0));
            return new Junction(bounds, Truth.FALSE).evaluate(properties);
        }
    }

    record OneOf(Property property, Set<String> texts) implements Condition {
        public OneOf {
            // `Set.copyOf` takes quadratic time for texts with similar hashes.
            texts = Collections.unmodifiableSet(new HashSet<>(texts));
        }

        @Override
        public Value evaluate(Map<String, String> properties) {
            var value = properties.get(property.name);
            return value == null ? None.NULL : Truth.of(texts.contains(value));
        }
    }

    enum Part {
        CONTAINS,
        STARTSWITH,
        ENDSWITH
    }

    /// A substring test (`CONTAINS`, `STARTSWITH` or `ENDSWITH`), which never yields null. It is false, even with
    /// `NOT`, if the operand is not a string or the substring is empty.
    record HasPart(Expression of, Part part, String sought, boolean wanted) implements Condition {
        @Override
        public Value evaluate(Map<String, String> properties) {
            if (sought.isEmpty()) return Truth.FALSE;
            return switch (of.evaluate(properties)) {
                case Value.Text(var text) -> Truth.of(isIn(text) == wanted);
                case Value.Whole _, Value.Fraction _, Truth _ -> Truth.FALSE;
                case None none -> none == None.FAULT ? none : Truth.FALSE;
            };
        }

        private boolean isIn(String text) {
            return switch (part) {
                case CONTAINS -> text.contains(sought);
                case STARTSWITH -> text.startsWith(sought);
                case ENDSWITH -> text.endsWith(sought);
            };
        }
    }
}
