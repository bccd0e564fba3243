// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.function.Consumer;
import java.util.function.Function;

/// The caller of an operator's read-only query. Called on the shard's lane, with the result or with `failed`.
@FunctionalInterface
public interface QueryCaller<T> extends Consumer<T> {
    /// A step of the query threw, which is counted and logged. A caller that ignores this runs into its time limit.
    default void failed() {}

    /// A caller that passes its result on to this one through `change`, and its failure as it is.
    default <S> QueryCaller<S> through(Function<S, T> change) {
        var next = this;
        return new QueryCaller<>() {
            @Override
            public void accept(S result) {
                next.accept(change.apply(result));
            }

            @Override
            public void failed() {
                next.failed();
            }
        };
    }
}
