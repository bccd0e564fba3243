// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// A set of member numbers, in ascending order. Immutable; queries allocate nothing.
public final class MemberSet {
    public static final MemberSet NONE = new MemberSet(new int[0]);

    private final int[] numbers;

    private MemberSet(int[] numbers) {
        this.numbers = numbers;
    }

    public static MemberSet of(int... numbers) {
        return of(IntStream.of(numbers));
    }

    public static MemberSet of(IntStream numbers) {
        int[] sorted = numbers.sorted().distinct().toArray();
        if (sorted.length > 0 && sorted[0] < 0)
            throw new IllegalArgumentException("invalid member number: " + sorted[0]);
        return new MemberSet(sorted);
    }

    /// Returns the set of members 0 to `count` - 1.
    public static MemberSet first(int count) {
        return of(IntStream.range(0, count));
    }

    /// Returns the set that a bit mask represents; the inverse of `bits`.
    public static MemberSet ofBits(BigInteger bits) {
        if (bits.signum() < 0) throw new IllegalArgumentException("invalid member set: " + bits);
        return new MemberSet(
                IntStream.range(0, bits.bitLength()).filter(bits::testBit).toArray());
    }

    public static MemberSet ofBits(long bits) {
        return ofBits(BigInteger.valueOf(bits));
    }

    /// Returns the stored form of this set: a mask with one bit per member number.
    public BigInteger bits() {
        var bits = BigInteger.ZERO;
        for (int number : numbers) bits = bits.setBit(number);
        return bits;
    }

    public int size() {
        return numbers.length;
    }

    public boolean isEmpty() {
        return numbers.length == 0;
    }

    /// Returns the member number at `index`, which must be from 0 to `size` - 1.
    public int at(int index) {
        return numbers[index];
    }

    public IntStream stream() {
        return IntStream.of(numbers);
    }

    public boolean contains(int number) {
        return Arrays.binarySearch(numbers, number) >= 0;
    }

    /// Returns the size of the intersection with `other`.
    public int countIn(MemberSet other) {
        int count = 0;
        for (int number : numbers) if (other.contains(number)) count++;
        return count;
    }

    /// Returns this set with `number` added; the same instance if it already contains the number.
    public MemberSet with(int number) {
        return contains(number) ? this : of(IntStream.concat(stream(), IntStream.of(number)));
    }

    public MemberSet with(MemberSet others) {
        return equals(others) ? this : of(IntStream.concat(stream(), others.stream()));
    }

    /// Returns this set with `number` removed; the same instance if it does not contain the number.
    public MemberSet without(int number) {
        return contains(number) ? filter(other -> other != number) : this;
    }

    /// Returns this set with `number` added if it is absent, or removed if it is present.
    public MemberSet toggled(int number) {
        return contains(number) ? without(number) : with(number);
    }

    public MemberSet filter(IntPredicate stays) {
        return new MemberSet(stream().filter(stays).toArray());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MemberSet set && Arrays.equals(numbers, set.numbers);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(numbers);
    }

    @Override
    public String toString() {
        return Arrays.toString(numbers);
    }
}
