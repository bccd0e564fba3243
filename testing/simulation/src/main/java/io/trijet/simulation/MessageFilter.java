// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A consumer's filter: the expression that brokers get, and what the application means by it. The meaning is written
/// without the product's filters, so that it can judge them.
record MessageFilter(String type, String expression, Predicate<MessageProperties> meaning) {
    static final MessageFilter ALL = new MessageFilter(Subscription.TAG, Subscription.ALL, _ -> true);

    /// Tags that libraries hash differently: two with the same hash, one that is not ASCII, and a number.
    private static final List<String> TAGS = List.of("Aa", "BB", "paid", "已付", "42");

    private static final String AMOUNT = "amount";
    private static final int MAX_AMOUNT = 100;

    static MessageFilter draw(RandomGenerator chance, boolean maybeSql) {
        return switch (chance.nextInt(maybeSql ? 5 : 3)) {
            case 0 -> ALL;
            case 1, 2 -> ofTags(chance);
            default -> ofSql(chance);
        };
    }

    private static MessageFilter ofTags(RandomGenerator chance) {
        var all = new ArrayList<>(TAGS);
        Collections.shuffle(all, chance);
        var tags = List.copyOf(all.subList(0, chance.nextInt(1, all.size())));
        var expression = String.join(chance.nextBoolean() ? "||" : " || ", tags);
        return new MessageFilter(Subscription.TAG, expression, properties -> hasTag(properties, tags));
    }

    private static MessageFilter ofSql(RandomGenerator chance) {
        var tag = TAGS.get(chance.nextInt(TAGS.size()));
        int min = chance.nextInt(MAX_AMOUNT);
        var expression =
                "(TAGS IS NOT NULL AND TAGS = '" + tag + "') OR (amount IS NOT NULL AND amount >= " + min + ")";
        return new MessageFilter(
                "SQL92",
                expression,
                properties -> hasTag(properties, List.of(tag))
                        || properties.get(AMOUNT).map(Integer::parseInt).orElse(-1) >= min);
    }

    private static boolean hasTag(MessageProperties properties, List<String> tags) {
        return properties.get(PropertyNames.TAGS).filter(tags::contains).isPresent();
    }

    /// Draws the properties that filters read. Either may be absent.
    static MessageProperties drawProperties(RandomGenerator chance) {
        var properties = MessageProperties.NONE;
        if (chance.nextInt(8) > 0)
            properties = properties.with(PropertyNames.TAGS, TAGS.get(chance.nextInt(TAGS.size())));
        return chance.nextInt(8) > 0
                ? properties.with(AMOUNT, Integer.toString(chance.nextInt(MAX_AMOUNT)))
                : properties;
    }

    Subscription subscription(String topic, long version) {
        return Subscription.of(topic, type, expression, version);
    }

    /// Returns true if the client passes a pulled message on. Every library compares tags itself, and none
    /// evaluates SQL.
    boolean passesClient(MessageProperties properties) {
        return !type.equals(Subscription.TAG) || meaning.test(properties);
    }
}
