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

    /// Members 0 to `count` - 1.
    public static MemberSet first(int count) {
        return of(IntStream.range(0, count));
    }

    /// The opposite of `bits`.
    public static MemberSet ofBits(BigInteger bits) {
        if (bits.signum() < 0) throw new IllegalArgumentException("invalid member set: " + bits);
        return new MemberSet(
                IntStream.range(0, bits.bitLength()).filter(bits::testBit).toArray());
    }

    public static MemberSet ofBits(long bits) {
        return ofBits(BigInteger.valueOf(bits));
    }

    /// As it is stored: a bit for each number.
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

    /// The number of the member at this place, from 0 to below `size`.
    public int at(int index) {
        return numbers[index];
    }

    public IntStream stream() {
        return IntStream.of(numbers);
    }

    public boolean contains(int number) {
        return Arrays.binarySearch(numbers, number) >= 0;
    }

    /// How many of these are in `other`, too.
    public int countIn(MemberSet other) {
        int count = 0;
        for (int number : numbers) if (other.contains(number)) count++;
        return count;
    }

    /// This one if it has the member.
    public MemberSet with(int number) {
        return contains(number) ? this : of(IntStream.concat(stream(), IntStream.of(number)));
    }

    public MemberSet with(MemberSet others) {
        return equals(others) ? this : of(IntStream.concat(stream(), others.stream()));
    }

    /// This one if it lacks the member.
    public MemberSet without(int number) {
        return contains(number) ? only(other -> other != number) : this;
    }

    /// With the member if this one lacks it, else without.
    public MemberSet toggled(int number) {
        return contains(number) ? without(number) : with(number);
    }

    public MemberSet only(IntPredicate stays) {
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
