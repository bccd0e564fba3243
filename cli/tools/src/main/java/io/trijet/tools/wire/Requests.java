// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The single path by which the tools send requests to brokers and name servers, Trijet's or RocketMQ's: one connection
/// for each request, and a `Failure` with an exit code for anything but success.
///
/// `tries` is the number of attempts for an address that times out; more than one only if all requests are idempotent.
public record Requests(CallerIdentity caller, Duration timeout, int tries) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    static final String USERS_HINT = "trijet user list shows the users";
    static final String CREDENTIALS_HINT =
            "specify an authorized user: TRIJET_CREDENTIALS=FILE with the lines 'accessKey: ...' and 'secretKey: ...'";

    public static Requests as(CallerIdentity caller) {
        return new Requests(caller, DEFAULT_TIMEOUT, 1);
    }

    /// Returns a sender that uses this process's credentials.
    public static Requests own() {
        return as(OwnCredentials.identity());
    }

    /// Sends a request and returns the JSON body of the response, or an empty object if it has none. Throws on an
    /// error response.
    public JsonValue json(List<Address> addresses, int code, Fields fields) throws Failure {
        var body = success(addresses, code, fields, Response.NO_BODY).body();
        return body.byteSize() == 0 ? JsonObject.builder().build() : Json.readResponse(body);
    }

    public Frame success(List<Address> addresses, int code, Fields fields, MemorySegment body) throws Failure {
        return checked(addresses.getFirst(), code, send(addresses, code, fields, body));
    }

    /// Tries the addresses in order and returns the first response, even if it is an error.
    Frame send(List<Address> addresses, int code, Fields fields, MemorySegment body) throws Failure {
        var errors = new ArrayList<String>();
        boolean wasSent = false;
        for (var address : addresses) {
            for (int i = 0; i < tries; i++) {
                try (var client = RemotingClient.connect(address, timeout, caller)) {
                    wasSent = true;
                    return client.call(code, fields, body);
                } catch (IOException e) {
                    errors.add(address + ": " + e.getMessage());
                    if (!(e instanceof SocketTimeoutException)) break;
                }
            }
        }
        throw new NoResponse(errors, wasSent);
    }

    /// Returns the response if it is successful, and throws an `ErrorResponse` otherwise.
    public static Frame checked(Address address, int code, Frame answer) throws Failure {
        if (answer.code() == ResponseCode.SUCCESS) return answer;
        throw failure(code, Response.of(answer), hintFor(address, code, answer));
    }

    /// Converts an error response to the request `code` into a failure with an exit code.
    static ErrorResponse failure(int code, Response error, String hint) {
        return new ErrorResponse(exitCodeFor(error.code()), code, error, hint);
    }

    private static String hintFor(Address address, int code, Frame error) {
        if (error.code() != ResponseCode.NO_PERMISSION) return "asked " + address;
        // These requests report an unknown user with the same code.
        boolean namesUser = code == RequestCode.AUTH_ROTATE_SECRET || code == RequestCode.AUTH_FINISH_ROTATION;
        return namesUser ? USERS_HINT + "; or " + CREDENTIALS_HINT : CREDENTIALS_HINT;
    }

    private static int exitCodeFor(int responseCode) {
        return switch (responseCode) {
            case ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.SLAVE_NOT_AVAILABLE,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT -> ExitCode.TRY_AGAIN;
            case ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    ResponseCode.QUERY_NOT_FOUND -> ExitCode.NO;
            default -> ExitCode.REJECTED;
        };
    }
}
