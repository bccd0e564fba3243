// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.http.Status;
import io.trijet.api.answer.ProblemDetails;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodeApiClient;
import java.io.IOException;
import java.util.Collection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A failed request: an HTTP status, what is wrong, and what to do about it (RFC 9457).
public final class LabProblem extends RuntimeException {
    private static final Logger LOG = LoggerFactory.getLogger(LabProblem.class);
    private static final long serialVersionUID = 1;

    private final int status;
    private final String hint;

    public LabProblem(int status, String detail, String hint) {
        super(detail);
        this.status = status;
        this.hint = hint;
    }

    public LabProblem(int status, String detail, String hint, Throwable cause) {
        super(detail, cause);
        this.status = status;
        this.hint = hint;
    }

    public static LabProblem badParameter(String detail, String hint) {
        return new LabProblem(400, detail, hint);
    }

    /// Returns a 400 error for an unknown parameter or field, listing the valid names. Unknown names are rejected
    /// so that a typo is not silently ignored.
    public static LabProblem unknown(String what, String name, Collection<String> known) {
        return badParameter(
                "unknown " + what + " '" + name + "'",
                known.isEmpty()
                        ? "none exist"
                        : "known here: "
                                + String.join(", ", known.stream().sorted().toList()));
    }

    /// Returns a 404 error for a name that does not exist, listing the `known` names.
    public static LabProblem missing(String what, String name, Collection<String> known) {
        return new LabProblem(404, "unknown " + what + " '" + name + "'", what + "s are " + String.join(", ", known));
    }

    /// Returns a 409 error, for a valid request that the cluster's current state does not allow.
    public static LabProblem conflict(String detail, String hint) {
        return new LabProblem(409, detail, hint);
    }

    /// Converts an exception to the error that the caller receives.
    public static LabProblem of(Exception failure) {
        return switch (failure) {
            case LabProblem problem -> problem;
            case NodeApiClient.Rejected e -> new LabProblem(e.status(), e.detail(), e.hint(), e);
            case ClusterException e -> new LabProblem(503, String.valueOf(e.getMessage()), e.hint(), e);
            case IllegalArgumentException e -> badParameter(String.valueOf(e.getMessage()), "correct the parameter");
            case IOException e -> {
                LOG.warn("call failed reason={}", e.getMessage());
                yield new LabProblem(503, String.valueOf(e.getMessage()), "check leaderStatus, then retry", e);
            }
            case InterruptedException e -> new LabProblem(503, "the lab is shutting down", "start it again", e);
            case Exception e -> {
                LOG.error("call failed", e);
                yield new LabProblem(500, "internal error: " + e, "the lab's log has the stack trace", e);
            }
        };
    }

    /// Returns the error's JSON body. In a streamed response, the `type` field distinguishes the error from the
    /// other lines; it is omitted if empty.
    ProblemDetails page(String type) {
        return new ProblemDetails(type, Status.create(status).reasonPhrase(), status, detail(), hint, "");
    }

    public int status() {
        return status;
    }

    public String detail() {
        return String.valueOf(getMessage());
    }

    public String hint() {
        return hint;
    }
}
