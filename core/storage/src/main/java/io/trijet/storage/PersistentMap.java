// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map. An update returns a new map that shares all but a few nodes with the old one.
///
/// A balanced binary tree with path copying (as in OCaml's `Map`): updates, lookups and ranges take logarithmic time;
/// `size` and retaining an old map are free. Thread-safe. Keys and values are never null. It does not implement
/// `NavigableMap` because no caller needs the dozen additional methods.
@SuppressWarnings("JdkObsolete")
public final class PersistentMap<K extends Comparable<? super K>, V> extends AbstractMap<K, V>
        implements SortedMap<K, V> {
    /// Maximum difference in height of two siblings.
    private static final int MAX_IMBALANCE = 2;

    private static final PersistentMap<?, ?> EMPTY = new PersistentMap<String, String>(null);

    private final @Nullable Node<K, V> root;

    private PersistentMap(@Nullable Node<K, V> root) {
        this.root = root;
    }

    @SuppressWarnings("unchecked") // The empty map is valid for all types.
    public static <K extends Comparable<? super K>, V> PersistentMap<K, V> empty() {
        return (PersistentMap<K, V>) EMPTY;
    }

    /// Returns a map with the same entries, in linear time.
    public static <K extends Comparable<? super K>, V> PersistentMap<K, V> copyOf(SortedMap<K, V> map) {
        return new PersistentMap<>(Node.of(map.entrySet().iterator(), map.size()));
    }

    /// Returns a copy of this map in which `key` maps to `value`.
    public PersistentMap<K, V> with(K key, V value) {
        return new PersistentMap<>(Node.with(root, key, value));
    }

    /// Returns a copy of this map without `key`.
    public PersistentMap<K, V> without(K key) {
        return containsKey(key) ? new PersistentMap<>(Node.without(root, key)) : this;
    }

    /// Returns a copy of this map without the keys in `[first, end)`.
    public PersistentMap<K, V> withoutRange(K first, K end) {
        if (subMap(first, end).isEmpty()) return this;
        return new PersistentMap<>(Node.concat(Node.below(root, first), Node.from(root, end)));
    }

    @Override
    public @Nullable V get(Object key) {
        @SuppressWarnings("unchecked") // As in `TreeMap`: a key of another type is the caller's mistake.
        var wanted = (K) key;
        for (var node = root; node != null; ) {
            int order = wanted.compareTo(node.key);
            if (order == 0) return node.value;
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /// Returns the values of the keys in `[first, end)`, in order. For a short range it is much cheaper than
    /// `subMap`.
    public List<V> valuesBetween(K first, K end) {
        var values = new ArrayList<V>();
        Node.collect(root, first, end, values);
        return values;
    }

    /// Returns the least key greater than or equal to `key`, or null if there is none.
    public @Nullable K ceilingKey(K key) {
        K least = null;
        for (var node = root; node != null; ) {
            boolean isBelow = node.key.compareTo(key) < 0;
            if (!isBelow) least = node.key;
            node = isBelow ? node.right : node.left;
        }
        return least;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return Node.size(root);
    }

    @Override
    public PersistentMap<K, V> subMap(K first, K end) {
        return new PersistentMap<>(Node.below(Node.from(root, first), end));
    }

    @Override
    public PersistentMap<K, V> headMap(K end) {
        return new PersistentMap<>(Node.below(root, end));
    }

    @Override
    public PersistentMap<K, V> tailMap(K first) {
        return new PersistentMap<>(Node.from(root, first));
    }

    @Override
    public K firstKey() {
        if (root == null) throw new NoSuchElementException("an empty map has no first key");
        return Node.first(root).key;
    }

    @Override
    public K lastKey() {
        if (root == null) throw new NoSuchElementException("an empty map has no last key");
        var node = root;
        while (node.right != null) node = node.right;
        return node.key;
    }

    /// Returns null, because keys use their natural order.
    @Override
    public @Nullable Comparator<? super K> comparator() {
        return null;
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return new Entries<>(root);
            }

            @Override
            public int size() {
                return Node.size(root);
            }
        };
    }

    /// Iterates over a tree in key order.
    private static final class Entries<K extends Comparable<? super K>, V> implements Iterator<Map.Entry<K, V>> {
        private final ArrayDeque<Node<K, V>> path = new ArrayDeque<>();

        Entries(@Nullable Node<K, V> root) {
            descend(root);
        }

        private void descend(@Nullable Node<K, V> from) {
            for (var node = from; node != null; node = node.left) path.push(node);
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Map.Entry<K, V> next() {
            var node = path.pop();
            descend(node.right);
            return node;
        }
    }

    /// A tree, represented by its root entry. The empty tree is null.
    private static final class Node<K extends Comparable<? super K>, V> implements Map.Entry<K, V> {
        final @Nullable Node<K, V> left;
        final K key;
        final V value;
        final @Nullable Node<K, V> right;
        final int height;
        final int size;

        private Node(@Nullable Node<K, V> left, K key, V value, @Nullable Node<K, V> right) {
            this.left = left;
            this.key = key;
            this.value = value;
            this.right = right;
            this.height = Math.max(height(left), height(right)) + 1;
            this.size = size(left) + size(right) + 1;
        }

        static int height(@Nullable Node<?, ?> tree) {
            return tree == null ? 0 : tree.height;
        }

        static int size(@Nullable Node<?, ?> tree) {
            return tree == null ? 0 : tree.size;
        }

        static <K extends Comparable<? super K>, V> Node<K, V> first(Node<K, V> tree) {
            var node = tree;
            while (node.left != null) node = node.left;
            return node;
        }

        static <K extends Comparable<? super K>, V> void collect(
                @Nullable Node<K, V> tree, K first, K end, List<V> values) {
            if (tree == null) return;
            boolean isFromFirst = tree.key.compareTo(first) >= 0;
            boolean isBelowEnd = tree.key.compareTo(end) < 0;
            if (isFromFirst) collect(tree.left, first, end, values);
            if (isFromFirst && isBelowEnd) values.add(tree.value);
            if (isBelowEnd) collect(tree.right, first, end, values);
        }

        /// Builds a balanced tree from the next `count` entries.
        static <K extends Comparable<? super K>, V> @Nullable Node<K, V> of(
                Iterator<Map.Entry<K, V>> entries, int count) {
            if (count == 0) return null;
            var left = of(entries, count / 2);
            var middle = entries.next();
            return new Node<>(left, middle.getKey(), middle.getValue(), of(entries, count - count / 2 - 1));
        }

        static <K extends Comparable<? super K>, V> Node<K, V> with(@Nullable Node<K, V> tree, K key, V value) {
            if (tree == null) return new Node<>(null, key, value, null);
            int order = key.compareTo(tree.key);
            // Keeps the existing key, which other maps may share.
            if (order == 0) return new Node<>(tree.left, tree.key, value, tree.right);
            if (order < 0) return balanced(with(tree.left, key, value), tree.key, tree.value, tree.right);
            return balanced(tree.left, tree.key, tree.value, with(tree.right, key, value));
        }

        static <K extends Comparable<? super K>, V> @Nullable Node<K, V> without(@Nullable Node<K, V> tree, K key) {
            if (tree == null) return null;
            int order = key.compareTo(tree.key);
            if (order == 0) return concat(tree.left, tree.right);
            if (order < 0) return balanced(without(tree.left, key), tree.key, tree.value, tree.right);
            return balanced(tree.left, tree.key, tree.value, without(tree.right, key));
        }

        /// Returns a tree of the entries whose keys are less than `end`.
        static <K extends Comparable<? super K>, V> @Nullable Node<K, V> below(@Nullable Node<K, V> tree, K end) {
            if (tree == null) return null;
            if (tree.key.compareTo(end) >= 0) return below(tree.left, end);
            return join(tree.left, tree.key, tree.value, below(tree.right, end));
        }

        /// Returns a tree of the entries whose keys are greater than or equal to `first`.
        static <K extends Comparable<? super K>, V> @Nullable Node<K, V> from(@Nullable Node<K, V> tree, K first) {
            if (tree == null) return null;
            if (tree.key.compareTo(first) < 0) return from(tree.right, first);
            return join(from(tree.left, first), tree.key, tree.value, tree.right);
        }

        /// Concatenates two trees. All keys of `left` must precede those of `right`.
        static <K extends Comparable<? super K>, V> @Nullable Node<K, V> concat(
                @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            if (left == null) return right;
            if (right == null) return left;
            var middle = first(right);
            return join(left, middle.key, middle.value, without(right, middle.key));
        }

        /// Joins two trees of any heights with an entry between them.
        private static <K extends Comparable<? super K>, V> Node<K, V> join(
                @Nullable Node<K, V> left, K key, V value, @Nullable Node<K, V> right) {
            if (left == null) return with(right, key, value);
            if (right == null) return with(left, key, value);
            if (left.height > right.height + MAX_IMBALANCE)
                return balanced(left.left, left.key, left.value, join(left.right, key, value, right));
            if (right.height > left.height + MAX_IMBALANCE)
                return balanced(join(left, key, value, right.left), right.key, right.value, right.right);
            return new Node<>(left, key, value, right);
        }

        /// Joins two trees whose heights differ by at most `MAX_IMBALANCE + 1`, rotating the higher one if
        /// necessary.
        private static <K extends Comparable<? super K>, V> Node<K, V> balanced(
                @Nullable Node<K, V> left, K key, V value, @Nullable Node<K, V> right) {
            assert Math.abs(height(left) - height(right)) <= MAX_IMBALANCE + 1
                    : "one rotation cannot balance heights " + height(left) + " and " + height(right);
            if (left != null && left.height > height(right) + MAX_IMBALANCE)
                return rotatedRight(left, key, value, right);
            if (right != null && right.height > height(left) + MAX_IMBALANCE)
                return rotatedLeft(left, key, value, right);
            return new Node<>(left, key, value, right);
        }

        private static <K extends Comparable<? super K>, V> Node<K, V> rotatedRight(
                Node<K, V> left, K key, V value, @Nullable Node<K, V> right) {
            var inner = left.right;
            if (inner == null || height(left.left) >= inner.height)
                return new Node<>(left.left, left.key, left.value, new Node<>(inner, key, value, right));
            return new Node<>(
                    new Node<>(left.left, left.key, left.value, inner.left),
                    inner.key,
                    inner.value,
                    new Node<>(inner.right, key, value, right));
        }

        private static <K extends Comparable<? super K>, V> Node<K, V> rotatedLeft(
                @Nullable Node<K, V> left, K key, V value, Node<K, V> right) {
            var inner = right.left;
            if (inner == null || height(right.right) >= inner.height)
                return new Node<>(new Node<>(left, key, value, inner), right.key, right.value, right.right);
            return new Node<>(
                    new Node<>(left, key, value, inner.left),
                    inner.key,
                    inner.value,
                    new Node<>(inner.right, right.key, right.value, right.right));
        }

        @Override
        public K getKey() {
            return key;
        }

        @Override
        public V getValue() {
            return value;
        }

        @Override
        public V setValue(V value) {
            throw new UnsupportedOperationException("the map is immutable");
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Map.Entry<?, ?> entry
                    && key.equals(entry.getKey())
                    && value.equals(entry.getValue());
        }

        @Override
        public int hashCode() {
            return key.hashCode() ^ value.hashCode();
        }

        @Override
        public String toString() {
            return key + "=" + value;
        }
    }
}
