// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.Settings;
import io.trijet.session.call.FilterSizes;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConsumerCallSizesTest {
    @Test
    void a_huge_filter_is_not_split_into_tags() throws IOException {
        var client = new TestClient(new SimulatedGrpcCluster(), 1, Map.of("x-mq-client-id", "client"));
        var request = ReceiveMessageRequest.newBuilder();
        request.getFilterExpressionBuilder().setExpression("a||".repeat(50_000));
        assertThat(FilterSizes.isExceededBy(request.build())).isFalse();

        request.getFilterExpressionBuilder().setExpression("a||".repeat(60_000));
        assertThat(client.call(request.build(), ReceiveMessageResponse.class)
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.ILLEGAL_FILTER_EXPRESSION);
        var settings = Settings.newBuilder();
        settings.getSubscriptionBuilder().addSubscriptionsBuilder().setExpression(request.getFilterExpression());
        assertThat(client.stream(settings).failure().orElseThrow()).contains("too large");
    }

    @Test
    void a_long_name_is_not_forwarded_for_each_entry() throws IOException {
        var client = new TestClient(new SimulatedGrpcCluster(), 1, Map.of("x-mq-client-id", "client"));
        var handles = Collections.nCopies(1024, "0 1 15000 0 0 " + SimulatedGrpcCluster.BROKER + " 0 0 2664");

        assertThat(client.acknowledge("x".repeat(255), handles).getStatus().getCode())
                .isEqualTo(Code.INVALID_RECEIPT_HANDLE);
        for (int length : new int[] {256, 1 << 20})
            assertThat(client.acknowledge("x".repeat(length), handles)
                            .getStatus()
                            .getCode())
                    .isEqualTo(Code.BAD_REQUEST);
    }
}
