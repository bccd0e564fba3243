// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.peer.RocketMqPlan;
import java.util.Locale;

/// One participant in the comparison: a product in one mode.
public record Contender(Product product, ClusterMode mode) {
    /// Product whose brokers are compared.
    public enum Product {
        TRIJET("Trijet"),
        ROCKETMQ("RocketMQ");

        private final String title;

        Product(String title) {
            this.title = title;
        }

        /// For people.
        public String title() {
            return title;
        }

        /// For programs.
        public String word() {
            return title.toLowerCase(Locale.ROOT);
        }
    }

    static Contender ours(ClusterMode mode) {
        return new Contender(Product.TRIJET, mode);
    }

    static Contender theirs(ClusterMode mode) {
        return new Contender(Product.ROCKETMQ, mode);
    }

    /// Our modes go by their own name, those of others by what their people call them, and whose they are.
    String label() {
        return product == Product.TRIJET ? mode.word() : RocketMqPlan.word(mode) + ", " + product.title();
    }

    /// The same where others stand beside us.
    String fullLabel() {
        return product == Product.TRIJET ? mode.word() + ", " + product.title() : label();
    }
}
