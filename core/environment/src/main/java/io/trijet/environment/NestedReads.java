// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Combines the reads of a method whose caller may be within `CachedReads.attempt`. Outside an attempt they
/// are ordinary reads.
public final class NestedReads {
    private NestedReads() {}

    /// Reads independent items. If some are cold, aborts the caller's attempt with all of them, so that they are
    /// loaded in parallel.
    public static <T> void each(Collection<T> items, CachedReads.ItemRead<T, IOException> read) throws IOException {
        if (items.size() < 2 || CachedReads.mode() != CachedReads.Mode.ABORT) {
            for (T item : items) read.read(item);
            return;
        }
        try {
            CachedReads.attemptEach(items, read);
        } catch (ColdReadException cold) {
            throw abort(cold);
        }
    }

    /// Returns the result of `read`. If it is cold, aborts the caller's attempt with the next items too, as
    /// `CachedReads.attemptAhead` does.
    public static <T, I, E extends Exception> T ahead(
            CachedReads.Read<T, E> read, Supplier<Stream<I>> next, ColdReadException.Probe<I, E> probe) throws E {
        if (CachedReads.mode() != CachedReads.Mode.ABORT) return read.call();
        try {
            return CachedReads.attemptAhead(read, next, probe);
        } catch (ColdReadException cold) {
            throw abort(cold);
        }
    }

    /// Returns the results that `read` adds to a list. A cold read aborts the caller's attempt only if there is
    /// none yet, so that no result is lost.
    public static <T> List<T> untilCold(CachedReads.ItemRead<List<T>, IOException> read) throws IOException {
        var results = new ArrayList<T>();
        try {
            if (CachedReads.mode() == CachedReads.Mode.ABORT) CachedReads.attemptSome(results, read);
            else read.read(results);
        } catch (ColdReadException cold) {
            throw abort(cold);
        }
        return results;
    }

    private static RuntimeException abort(ColdReadException cold) {
        return CachedReads.miss(
                (priority, readAheadBytes, lane, loaded) -> cold.load(lane, priority, readAheadBytes, loaded));
    }
}
