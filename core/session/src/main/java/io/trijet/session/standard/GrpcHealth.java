// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.standard;

import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.health.HealthCheckResponse;
import io.trijet.grpc.health.HealthCheckResponse.ServingStatus;
import io.trijet.grpc.wire.Code;
import io.trijet.session.call.Call;
import io.trijet.session.call.Method;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Responds to gRPC health checks as `/health/ready` does. Owned by the session lane.
public record GrpcHealth(BooleanSupplier isReady) {
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    public void check(HealthCheckRequest request, Call call) {
        if (call.method() == Method.WATCH) {
            call.releaseRequest();
            watch(isKnown(request), call, HealthCheckResponse.getDefaultInstance());
        } else if (isKnown(request)) call.answer(status(true));
        else call.reject(Code.NOT_FOUND, "unknown service " + request.getService());
    }

    private void watch(boolean isKnown, Call call, HealthCheckResponse sent) {
        if (call.isOver()) return;
        var now = status(isKnown);
        if (!now.equals(sent)) call.send(now);
        call.after(CHECK_INTERVAL_NANOS, () -> watch(isKnown, call, now));
    }

    private HealthCheckResponse status(boolean isKnown) {
        var status = isReady.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        return HealthCheckResponse.newBuilder()
                .setStatus(isKnown ? status : ServingStatus.SERVICE_UNKNOWN)
                .build();
    }

    private static boolean isKnown(HealthCheckRequest request) {
        return request.getService().isEmpty() || Schema.services().contains(request.getService());
    }
}
