// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.function.Consumer;
import java.util.function.Function;

/// The caller of an operator's read-only query. Called on the shard's lane, with the result or with `failed`.
@FunctionalInterface
public interface QueryCaller<T> extends Consumer<T> {
    /// Called if the query fails with an exception, which is counted and logged elsewhere. The default does
    /// nothing, so the requester times out.
    default void failed() {}

    /// Returns a caller that converts its result with `change` and passes it to this caller. Failures are passed on
    /// unchanged.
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
