// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.text.InvalidValue;
import io.trijet.replication.LevelTooLow;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;

/// Creates rejections with the response codes that RocketMQ's tools expect.
final class Rejections {
    private Rejections() {}

    static EditRejection invalid(String remark) {
        return new EditRejection.Invalid(ResponseCode.INVALID_PARAMETER, remark);
    }

    static EditRejection invalid(InvalidValue value) {
        return invalid(value.message());
    }

    static EditRejection limitReached(String remark) {
        return new EditRejection.Invalid(ResponseCode.SYSTEM_ERROR, remark);
    }

    static EditRejection unsupported(LevelTooLow level) {
        return new EditRejection.Unsupported(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, level.message());
    }

    /// Runs `step` on each element in order, and stops at the first rejection.
    static <T> Optional<EditRejection> first(Collection<T> elements, Function<T, Optional<EditRejection>> step) {
        for (var element : elements) {
            var rejection = step.apply(element);
            if (rejection.isPresent()) return rejection;
        }
        return Optional.empty();
    }
}
