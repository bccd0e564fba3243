// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.edit.Preview;
import io.trijet.protocol.edit.PreviewJson;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.Objects;

/// Converts between the results of edits and responses. Pure.
///
/// A rejection keeps the response code that RocketMQ uses for it. That code can be ambiguous (an unknown user is
/// `NO_PERMISSION`), so a header field names the type.
public final class EditResponses {
    private static final String TYPE = "trijetRejection";

    private EditResponses() {}

    public static Response write(EditResult result) {
        return switch (result) {
            case Preview preview -> Response.ok(Json.writeBytes(PreviewJson.write(preview)));
            case EditResult.Applied applied -> Response.ok(Json.writeBytes(PreviewJson.write(applied)));
            case EditRejection.NotFound failed -> typed(failed, "notFound");
            case EditRejection.AlreadyExists failed -> typed(failed, "alreadyExists");
            case EditRejection.Invalid failed -> typed(failed, "invalid");
            case EditResult.Failed failed -> Response.reject(failed.code(), failed.remark());
        };
    }

    private static Response typed(EditRejection rejection, String type) {
        return new Response(
                rejection.code(), Response.truncate(rejection.remark()), Fields.of(TYPE, type), Response.NO_BODY);
    }

    /// Decodes the result of a request. A result that cannot be decoded is `Unknown`.
    public static EditResult read(EditRequest request, Result result) {
        if (!(result instanceof Response response))
            return new EditResult.Unknown(result.code(), String.valueOf(result.remark()));
        if (response.code() != ResponseCode.SUCCESS) return failure(response);
        try {
            var body = Json.readObject(response.body());
            return request instanceof EditRequest.PreviewEdits
                    ? PreviewJson.readPreview(body)
                    : PreviewJson.readApplied(body);
        } catch (MalformedJsonException e) {
            return new EditResult.Unknown(ResponseCode.SYSTEM_ERROR, "cannot decode the response: " + e.getMessage());
        }
    }

    /// Classifies an error response to an edit, or to one of RocketMQ's administrative requests.
    public static EditResult.Failed failure(Response response) {
        int code = response.code();
        var remark = Objects.requireNonNullElse(response.remark(), "response code " + code);
        return switch (Objects.requireNonNullElse(response.fields().get(TYPE), "")) {
            case "notFound" -> new EditRejection.NotFound(code, remark);
            case "alreadyExists" -> new EditRejection.AlreadyExists(code, remark);
            case "invalid" -> new EditRejection.Invalid(code, remark);
            default -> byCode(code, remark);
        };
    }

    private static EditResult.Failed byCode(int code, String remark) {
        return switch (code) {
            case ResponseCode.EDIT_CONFLICT -> new EditRejection.Conflict(code, remark);
            case ResponseCode.TOPIC_NOT_EXIST, ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST ->
                new EditRejection.NotFound(code, remark);
            case ResponseCode.INVALID_PARAMETER -> new EditRejection.Invalid(code, remark);
            case ResponseCode.NO_PERMISSION -> new EditRejection.Denied(code, remark);
            case ResponseCode.SYSTEM_BUSY -> new EditRejection.Busy(code, remark);
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> new EditRejection.Unsupported(code, remark);
            default -> new EditResult.Unknown(code, remark);
        };
    }
}
