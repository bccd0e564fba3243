// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.standard;

import io.trijet.environment.Lane;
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
            var watch = new Watch(this, isKnown(request), call);
            watch.check();
            call.whenOver(watch::end);
        } else if (isKnown(request)) call.answer(status(true));
        else call.reject(Code.NOT_FOUND, "unknown service " + request.getService());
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

    /// An open watch, which reports each change of the status.
    private static final class Watch {
        private final GrpcHealth health;
        private final boolean isKnown;
        private final Call call;
        private HealthCheckResponse sent = HealthCheckResponse.getDefaultInstance();
        private Lane.Timer next = () -> {};

        Watch(GrpcHealth health, boolean isKnown, Call call) {
            this.health = health;
            this.isKnown = isKnown;
            this.call = call;
        }

        void check() {
            if (call.isOver()) return;
            var now = health.status(isKnown);
            if (!now.equals(sent)) call.send(now);
            sent = now;
            next = call.after(CHECK_INTERVAL_NANOS, this::check);
        }

        /// Cancels the timer, which would keep the call, which is not charged, after its stream has closed.
        void end() {
            next.cancel();
        }
    }
}
