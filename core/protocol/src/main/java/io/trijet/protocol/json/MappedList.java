// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.util.AbstractList;
import java.util.Collection;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;

/// An immutable list that converts each element when it is read. A long list is thus written as JSON without its whole
/// tree of values, which takes several times the memory of the text.
final class MappedList<S, T> extends AbstractList<T> implements RandomAccess {
    private final List<S> sources;
    private final Function<? super S, ? extends T> convert;

    /// Creates the list. The sources must be immutable, and `convert` must be pure.
    MappedList(Collection<S> sources, Function<? super S, ? extends T> convert) {
        this.sources = List.copyOf(sources);
        this.convert = convert;
    }

    /// Returns an immutable copy, or the list itself if it is a `MappedList`, so that it stays lazy.
    static <T> List<T> immutable(List<T> list) {
        return list instanceof MappedList ? list : List.copyOf(list);
    }

    @Override
    public T get(int index) {
        return convert.apply(sources.get(index));
    }

    @Override
    public int size() {
        return sources.size();
    }
}
