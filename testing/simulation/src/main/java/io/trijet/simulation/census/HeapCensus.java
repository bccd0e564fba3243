// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.census;

import io.trijet.simulation.census.ObjectLayout.Origin;
import io.trijet.world.SimulatedConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The objects that one simulated process retains at one moment.
///
/// Taking a census only reads. It counts each object once, and nothing of the simulator: the bytes in simulated sockets
/// and disks are not on a server's heap.
public final class HeapCensus {
    private static final int EXPECTED_OBJECT_COUNT = 16_000;
    private static final int LISTED_COUNT = 4;
    private static final int MAX_PATH_STEPS = 14;

    private final List<Found> found = new ArrayList<>(EXPECTED_OBJECT_COUNT);
    private long storedBytes;
    private long servingBytes;

    /// An object, and the field through which it was reached first.
    private static final class Found {
        private final ObjectLayout layout;
        private final String field;
        private final @Nullable Found holder;
        /// Null until the path has reached the product.
        private final @Nullable HeapPart part;

        private long bytes;

        Found(ObjectLayout layout, String field, @Nullable Found holder) {
            this.layout = layout;
            this.field = field;
            this.holder = holder;
            var inherited = holder == null ? null : holder.part;
            if (layout.origin() != Origin.PRODUCT) part = inherited;
            else part = layout.part().orElse(inherited == null ? HeapPart.SERVING : inherited);
        }

        boolean isIn(List<HeapPart> parts) {
            return part != null && parts.contains(part);
        }

        /// Returns the class, or for a string, array or collection the field that holds it.
        String label() {
            return layout.origin() == Origin.JDK ? field : layout.name();
        }

        String path() {
            var fields = new ArrayList<String>();
            for (var step = this; step != null && fields.size() < MAX_PATH_STEPS; step = step.holder)
                if (!fields.contains(step.field)) fields.add(step.field);
            return String.join(" > ", fields.reversed());
        }
    }

    private HeapCensus() {}

    /// Counts what is reachable from the roots: objects of the product, or the `SimulatedNode` that keeps its timers,
    /// queued tasks, close listeners and disk callbacks.
    public static HeapCensus of(List<?> roots) {
        var census = new HeapCensus();
        census.new Walk().run(roots);
        return census;
    }

    public long bytes(List<HeapPart> parts) {
        return (parts.contains(HeapPart.STORED) ? storedBytes : 0)
                + (parts.contains(HeapPart.SERVING) ? servingBytes : 0);
    }

    /// Returns the number of instances of a class, named without its package.
    public int count(String type) {
        int count = 0;
        for (var each : found) if (each.layout.name().equals(type)) count++;
        return count;
    }

    /// Describes the classes and fields of some parts that have grown most, with the path to a large instance of the
    /// first.
    public String growthSince(HeapCensus earlier, List<HeapPart> parts) {
        var growth = new HashMap<String, Long>();
        for (var each : found) if (each.isIn(parts)) growth.merge(each.label(), each.bytes, Long::sum);
        for (var each : earlier.found) if (each.isIn(parts)) growth.merge(each.label(), -each.bytes, Long::sum);
        var largest = growth.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry.comparingByKey()))
                .limit(LISTED_COUNT)
                .toList();
        var example = found.reversed().stream()
                .filter(each -> each.isIn(parts)
                        && each.label().equals(largest.getFirst().getKey()))
                .max(Comparator.comparingLong(each -> each.bytes));
        return largest.stream()
                        .map(each -> each.getKey() + " +" + each.getValue())
                        .collect(Collectors.joining(", "))
                + example.map(each -> ", through " + each.path()).orElse("");
    }

    /// A breadth-first search, so that paths are short. It keeps the objects only while it runs.
    private final class Walk {
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(EXPECTED_OBJECT_COUNT));
        /// The objects of `found`, in the same order.
        private final List<Object> objects = new ArrayList<>(EXPECTED_OBJECT_COUNT);

        void run(List<?> roots) {
            int next = 0;
            for (var root : roots) {
                reach(root, "root", null);
                for (; next < objects.size(); next++) visit(objects.get(next), found.get(next));
            }
        }

        private void reach(@Nullable Object object, String field, @Nullable Found holder) {
            if (object == null) return;
            var layout = ObjectLayout.of(object);
            boolean isInside = holder != null && holder.part != null;
            boolean isFollowed = switch (layout.origin()) {
                case PRODUCT -> true;
                case JDK -> isInside || !(object instanceof byte[] || object instanceof String);
                case HOLDER -> !isInside && !(object instanceof SimulatedConnection line && line.isClosedAtServer());
                case FOREIGN -> false;
            };
            if (!isFollowed || !seen.add(object)) return;
            objects.add(object);
            found.add(new Found(layout, field, holder));
        }

        private void visit(Object object, Found entry) {
            var layout = entry.layout;
            entry.bytes = layout.bytes();
            for (var reference : layout.references()) reach(reference.of(object), reference.name(), entry);
            if (layout.origin() == Origin.JDK || layout.extendsContainer())
                entry.bytes += JdkObjects.visit(object, element -> reach(element, entry.field, entry));
            if (entry.part == HeapPart.STORED) storedBytes += entry.bytes;
            else if (entry.part == HeapPart.SERVING) servingBytes += entry.bytes;
        }
    }
}
