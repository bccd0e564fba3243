// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.peer.RocketMqMode;
import java.util.Locale;

/// One participant in the comparison: a product in one mode.
public record Contender(Product product, ClusterMode mode) {
    /// A message broker that can be benchmarked.
    public enum Product {
        TRIJET("Trijet"),
        ROCKETMQ("RocketMQ");

        private final String title;

        Product(String title) {
            this.title = title;
        }

        /// Returns the display name.
        public String title() {
            return title;
        }

        /// Returns the lower-case name used in JSON.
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

    /// Returns the display label, such as `raft` for Trijet or `dledger, RocketMQ` for another product.
    String label() {
        return product == Product.TRIJET ? mode.word() : RocketMqMode.of(mode).word() + ", " + product.title();
    }

    /// Returns a label that always includes the product, for comparisons of several products.
    String fullLabel() {
        return product == Product.TRIJET ? mode.word() + ", " + product.title() : label();
    }
}
