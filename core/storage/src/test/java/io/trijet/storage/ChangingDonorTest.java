// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.LogFixture.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A replica fetches all kept files from a donor that changes meanwhile.
final class ChangingDonorTest {
    private static final int SEGMENTS = 4;
    private static final long START = (long) SEGMENTS * SEGMENT_BYTES;

    private final KeptFixture replica = member(SEGMENT_BYTES, SEGMENTS);

    ChangingDonorTest() throws IOException {
        replica.fixture.on(() -> {
            replica.exchange.markIncomplete();
            replica.exchange.clear();
        });
    }

    static IntStream requestCounts() {
        return IntStream.range(1, 10);
    }

    /// Returns a member that knows the log's new start, and has deleted `deletedCount` segments so far.
    private static KeptFixture member(long fileBytes, int deletedCount) throws IOException {
        var member = new KeptFixture(1, fileBytes);
        member.write(100);
        member.fixture.on(() -> member.queues.starts().logBegins(START, member.queues.position()));
        member.write(140);
        member.deleteSegments(deletedCount);
        return member;
    }

    /// Sends up to `count` requests, and returns true once the donor confirms that nothing is missing.
    private boolean fetch(KeptFixture donor, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            var point = replica.exchange.point();
            switch (donor.give(replica.exchange.nextRequest(point, START))) {
                case KeptFetchResponse.Piece piece ->
                    replica.fixture.on(() -> replica.exchange.receive(piece, point.end(), false, _ -> {}));
                case KeptFetchResponse.Unknown _ -> replica.fixture.on(replica.exchange::clear);
                case KeptFetchResponse.Whole(long end) -> {
                    if (end >= START) return true;
                }
            }
            donor.fixture.settle();
            replica.fixture.settle();
        }
        return false;
    }

    private void assertAllArrivesFrom(KeptFixture donor) throws IOException {
        assertThat(fetch(donor, 100)).isTrue();
        replica.assertKeptFrom(0);
    }

    @ParameterizedTest
    @MethodSource("requestCounts")
    void nothing_is_missing_if_the_donor_restarts(int count) throws IOException {
        var donor = member(SEGMENT_BYTES, 1);
        assertThat(fetch(donor, count)).isFalse();
        donor.fixture.powerCut();
        donor.open();
        assertAllArrivesFrom(donor);
    }

    @ParameterizedTest
    @MethodSource("requestCounts")
    void nothing_is_missing_if_the_donor_is_wiped_and_gets_files_with_other_boundaries(int count) throws IOException {
        assertThat(fetch(member(SEGMENT_BYTES, SEGMENTS), count)).isFalse();
        assertThat(fetch(new KeptFixture(2), 3)).isFalse();
        assertAllArrivesFrom(member(SEGMENT_BYTES / 3, SEGMENTS));
    }

    @Test
    void a_donor_whose_files_were_cleared_copies_its_log_again() throws IOException {
        var donor = member(SEGMENT_BYTES, 0);
        assertThat(fetch(donor, 3)).isFalse();
        donor.fixture.on(donor.keeper::forget);
        donor.fixture.on(donor.exchange::clear);
        assertAllArrivesFrom(donor);
    }
}
