// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

import io.trijet.broker.filter.Expression.Bare;
import io.trijet.broker.filter.Expression.Between;
import io.trijet.broker.filter.Expression.Condition;
import io.trijet.broker.filter.Expression.Constant;
import io.trijet.broker.filter.Expression.Equal;
import io.trijet.broker.filter.Expression.HasPart;
import io.trijet.broker.filter.Expression.Junction;
import io.trijet.broker.filter.Expression.Negated;
import io.trijet.broker.filter.Expression.Not;
import io.trijet.broker.filter.Expression.OneOf;
import io.trijet.broker.filter.Expression.Part;
import io.trijet.broker.filter.Expression.Property;
import io.trijet.broker.filter.Expression.Relational;
import io.trijet.broker.filter.Tokens.Kind;
import io.trijet.broker.filter.Tokens.Token;
import io.trijet.broker.filter.Value.Truth;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/// A recursive descent parser that builds the tree of an expression (RocketMQ: `SelectorParser.jj`).
///
/// ```
/// either     = all { OR all }
/// all        = equality { AND equality }
/// equality   = comparison { ( = | <> ) comparison | IS [NOT] NULL }
/// comparison = signed { ( < | <= | > | >= ) signed
///                     | [NOT] BETWEEN signed AND signed
///                     | [NOT] IN ( text { , text } )
///                     | [NOT] ( CONTAINS | STARTSWITH | ENDSWITH ) text }
/// signed     = { + | - | NOT } ( text | number | TRUE | FALSE | NULL | name | ( either ) )
/// ```
final class Parser {
    private static final Map<Kind, IntPredicate> RELATIONS = Map.of(
            Kind.LESS, order -> order < 0,
            Kind.AT_MOST, order -> order <= 0,
            Kind.GREATER, order -> order > 0,
            Kind.AT_LEAST, order -> order >= 0);

    private static final Map<Kind, Part> PARTS =
            Map.of(Kind.CONTAINS, Part.CONTAINS, Kind.STARTSWITH, Part.STARTSWITH, Kind.ENDSWITH, Part.ENDSWITH);

    private final Tokens tokens;
    private Token next;
    private int level;
    /// The number of chained comparisons, as in `a = b = c`. Each adds a level of nesting to the evaluation.
    private int chained;

    private int propertyUses;

    Parser(String source) throws BadExpressionException {
        tokens = new Tokens(source);
        next = tokens.next();
    }

    Expression parse() throws BadExpressionException {
        return condition(next.at(), either());
    }

    int tokenCount() {
        return tokens.count();
    }

    /// Returns the number of property references in the expression.
    int propertyUses() {
        return propertyUses;
    }

    private Expression either() throws BadExpressionException {
        int at = next.at();
        var left = all();
        if (next.kind() != Kind.OR) return left;
        var conditions = new ArrayList<>(List.of(condition(at, left)));
        while (skip(Kind.OR)) conditions.add(condition(next.at(), all()));
        return new Junction(conditions, Truth.TRUE);
    }

    private Expression all() throws BadExpressionException {
        int at = next.at();
        var left = equality();
        if (next.kind() != Kind.AND) return left;
        var conditions = new ArrayList<>(List.of(condition(at, left)));
        while (skip(Kind.AND)) conditions.add(condition(next.at(), equality()));
        return new Junction(conditions, Truth.FALSE);
    }

    private Expression equality() throws BadExpressionException {
        var left = comparison();
        for (boolean isFirst = true; ; isFirst = false) {
            var operator = next;
            if (skip(Kind.EQUAL)) left = equal(operator, left, comparison());
            else if (skip(Kind.UNEQUAL)) left = new Not(equal(operator, left, comparison()));
            else if (skip(Kind.IS)) left = isNull(left);
            else return left;
            if (!isFirst) chain(operator);
        }
    }

    private Expression comparison() throws BadExpressionException {
        var left = signed();
        for (boolean isFirst = true; isComparing(next.kind()); isFirst = false) {
            if (!isFirst) chain(next);
            left = compared(left, take());
        }
        return left;
    }

    private static boolean isComparing(Kind kind) {
        return RELATIONS.containsKey(kind)
                || PARTS.containsKey(kind)
                || kind == Kind.NOT
                || kind == Kind.BETWEEN
                || kind == Kind.IN;
    }

    private Expression compared(Expression left, Token operator) throws BadExpressionException {
        var holds = RELATIONS.get(operator.kind());
        if (holds != null)
            return new Relational(relationalOperand(operator, left), relationalOperand(operator, signed()), holds);
        boolean wanted = operator.kind() != Kind.NOT;
        var test = wanted ? operator : take();
        var part = PARTS.get(test.kind());
        if (part != null)
            return new HasPart(left, part, expect(Kind.TEXT, "a quoted string").text(), wanted);
        if (test.kind() == Kind.BETWEEN) return between(test, left, wanted);
        if (test.kind() == Kind.IN) return oneOf(test, left, wanted);
        throw expected("BETWEEN, IN, CONTAINS, STARTSWITH or ENDSWITH", test);
    }

    private Expression between(Token operator, Expression value, boolean wanted) throws BadExpressionException {
        var low = relationalOperand(operator, signed());
        expect(Kind.AND, "AND and the upper bound");
        var high = relationalOperand(operator, signed());
        relationalOperand(operator, value);
        boolean isEmpty = low instanceof Constant(var min)
                && high instanceof Constant(var max)
                && Value.compareRelational(max, min, order -> order < 0) == Truth.TRUE;
        if (wanted && isEmpty)
            throw new BadExpressionException(operator.at(), "BETWEEN needs the smaller number first");
        var between = new Between(value, low, high);
        return wanted ? between : new Not(between);
    }

    private Expression oneOf(Token operator, Expression value, boolean wanted) throws BadExpressionException {
        expect(Kind.OPEN, "(");
        var texts = new HashSet<String>();
        do texts.add(expect(Kind.TEXT, "a quoted string").text());
        while (skip(Kind.COMMA));
        expect(Kind.CLOSE, "',' or ')'");
        if (!(value instanceof Property property))
            throw new BadExpressionException(operator.at(), "IN must follow a property name");
        var found = new OneOf(property, texts);
        return wanted ? found : new Not(found);
    }

    private Expression isNull(Expression left) throws BadExpressionException {
        boolean wanted = !skip(Kind.NOT);
        expect(Kind.NULL, wanted ? "NULL or NOT NULL" : "NULL");
        var isNull = new Equal(left, Constant.NULL);
        return wanted ? isNull : new Not(isNull);
    }

    private Expression signed() throws BadExpressionException {
        var first = next;
        level++;
        checkLevels(first);
        Expression result;
        if (skip(Kind.PLUS)) result = signed();
        else if (skip(Kind.MINUS)) result = new Negated(signed());
        else if (skip(Kind.NOT)) result = new Not(condition(next.at(), signed()));
        else result = primary(take());
        level--;
        return result;
    }

    private Expression primary(Token token) throws BadExpressionException {
        return switch (token.kind()) {
            case TEXT -> new Constant(new Value.Text(token.text()));
            case WHOLE -> new Constant(whole(token));
            case FRACTION -> new Constant(fraction(token));
            case TRUE -> new Constant(Truth.TRUE);
            case FALSE -> new Constant(Truth.FALSE);
            case NULL -> Constant.NULL;
            case NAME -> {
                propertyUses++;
                yield new Property(token.text());
            }
            case OPEN -> {
                var inner = either();
                expect(Kind.CLOSE, "an operator or ')'");
                yield inner;
            }
            case NOT, AND, OR, BETWEEN, IN, IS, CONTAINS, STARTSWITH, ENDSWITH, EQUAL, UNEQUAL, LESS, AT_MOST ->
                throw expected("a value", token);
            case GREATER, AT_LEAST, PLUS, MINUS, CLOSE, COMMA, END -> throw expected("a value", token);
        };
    }

    private static Value whole(Token token) throws BadExpressionException {
        try {
            long number = Long.parseLong(token.text());
            return new Value.Whole(number, number <= Integer.MAX_VALUE);
        } catch (NumberFormatException _) {
            throw new BadExpressionException(token.at(), token + " is greater than " + Long.MAX_VALUE);
        }
    }

    /// Parses a floating-point literal. As in RocketMQ, 0.0 is rejected as too small.
    private static Value fraction(Token token) throws BadExpressionException {
        double number = Double.parseDouble(token.text());
        if (number == 0) throw new BadExpressionException(token.at(), token + " is too small: write 0");
        if (Double.isInfinite(number)) throw new BadExpressionException(token.at(), token + " is too large");
        return new Value.Fraction(number);
    }

    // ---- type rules

    /// Converts an expression to a condition. A bare property is accepted; a string or a number is rejected.
    private static Expression condition(int at, Expression expression) throws BadExpressionException {
        if (expression instanceof Property property) return new Bare(property);
        boolean isCondition =
                expression instanceof Constant constant ? !constant.isOperand() : expression instanceof Condition;
        if (!isCondition) throw new BadExpressionException(at, "expected a comparison, found a value");
        return expression;
    }

    private static Expression relationalOperand(Token operator, Expression expression) throws BadExpressionException {
        boolean fits =
                expression instanceof Constant constant ? constant.isNumber() : !(expression instanceof Condition);
        if (!fits) throw new BadExpressionException(operator.at(), operator + " compares numbers and properties only");
        return expression;
    }

    private static Expression equal(Token operator, Expression left, Expression right) throws BadExpressionException {
        boolean hasNull = left.equals(Constant.NULL) || right.equals(Constant.NULL);
        if (hasNull) throw new BadExpressionException(operator.at(), "nothing equals NULL: use IS NULL or IS NOT NULL");
        boolean isMixed =
                left instanceof Constant(Truth _) && right instanceof Constant(var value) && !(value instanceof Truth);
        if (isMixed)
            throw new BadExpressionException(
                    operator.at(), "TRUE and FALSE cannot be compared with a string or a number");
        return new Equal(left, right);
    }

    // ---- tokens

    private void chain(Token operator) throws BadExpressionException {
        chained++;
        checkLevels(operator);
    }

    private void checkLevels(Token token) throws BadExpressionException {
        if (level + chained > SqlFilter.MAX_LEVELS)
            throw new BadExpressionException(token.at(), "more than " + SqlFilter.MAX_LEVELS + " levels of nesting");
    }

    private Token take() throws BadExpressionException {
        var taken = next;
        if (taken.kind() != Kind.END) next = tokens.next();
        return taken;
    }

    private boolean skip(Kind kind) throws BadExpressionException {
        if (next.kind() != kind) return false;
        take();
        return true;
    }

    private Token expect(Kind kind, String name) throws BadExpressionException {
        if (next.kind() != kind) throw expected(name, next);
        return take();
    }

    private static BadExpressionException expected(String what, Token found) {
        return new BadExpressionException(found.at(), "expected " + what + ", found " + found);
    }
}
