// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.Code;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StatusesTest {

    @ParameterizedTest
    @CsvSource({
        ResponseCode.TOPIC_NOT_EXIST + ", TOPIC_NOT_FOUND",
        ResponseCode.NO_PERMISSION + ", FORBIDDEN",
        ResponseCode.SYSTEM_BUSY + ", TOO_MANY_REQUESTS",
        ResponseCode.NO_MESSAGE + ", INVALID_RECEIPT_HANDLE",
        ResponseCode.SYSTEM_ERROR + ", INTERNAL_SERVER_ERROR"
    })
    void a_rejection_maps_to_a_status_with_the_same_remark(int code, Code expected) {
        assertThat(Statuses.of(Response.reject(code, "why"))).isEqualTo(Statuses.of(expected, "why"));
    }

    @Test
    void success_maps_to_ok_and_an_unknown_outcome_to_a_timeout() {
        assertThat(Statuses.of(Response.ok())).isEqualTo(Statuses.OK);
        assertThat(Statuses.of(new Result.Unknown("lost")).getCode()).isEqualTo(Code.PROXY_TIMEOUT);
    }

    @Test
    void a_result_that_only_carries_a_value_is_ok_and_has_no_remark() {
        var result = new Result.Available(false, false);

        assertThat(Statuses.of(result)).isEqualTo(Statuses.OK);
        assertThat(result.remark()).isNull();
    }
}
