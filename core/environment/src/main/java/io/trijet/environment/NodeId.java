// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import org.jspecify.annotations.Nullable;

/// The name of a node, unique in its cluster: `n0`.
public record NodeId(String name) implements Comparable<NodeId> {
    @Override
    public int compareTo(NodeId other) {
        return name.compareTo(other.name);
    }

    /// Implemented explicitly, because a record's generated methods are slow without the optimizing compiler.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId node && name.equals(node.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name;
    }
}
