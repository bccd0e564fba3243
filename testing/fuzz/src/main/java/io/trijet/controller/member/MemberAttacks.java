// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.environment.Address;
import io.trijet.fuzz.input.CodecAttack;
import io.trijet.fuzz.input.FuzzTarget;
import java.util.List;
import java.util.Optional;

/// Fuzzes the messages in which joining nodes and members describe themselves.
public final class MemberAttacks {
    private static final DiskReport DISK = new DiskReport(1L << 40, 1L << 30, List.of());

    private MemberAttacks() {}

    public static FuzzTarget joining() {
        var asking = new JoinMessage(DISK, Optional.of(new Address("10.0.0.4", 10_912)));
        var waiting = new JoinMessage(DISK, Optional.empty());
        return new CodecAttack<>(JoinMessage::decode, JoinMessage::encode, List.of(asking, waiting));
    }

    public static FuzzTarget disk() {
        var used = new DiskReport(1_000, 700, List.of(300L, 0L, 400L));
        return new CodecAttack<>(DiskReport::decode, DiskReport::encode, List.of(DISK, used));
    }
}
