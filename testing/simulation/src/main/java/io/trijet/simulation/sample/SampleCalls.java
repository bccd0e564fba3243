// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.sample;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.trijet.session.call.Method;

/// An ordinary request for each gRPC method, with the topic and the group of `SampleFrames`.
public final class SampleCalls {
    private static final String TOPIC = " topic { name: 'TheTopic' } ";
    private static final String GROUP = " group { name: 'greedy' } ";
    private static final String ENDPOINTS = " { scheme: IPv4 addresses { host: '10.0.0.1' port: 8081 } } ";
    private static final String HANDLE = " message_id: 'id' receipt_handle: '0 1 600000 0 0 broker-a 0 0' ";
    private static final String ATTEMPT = "attempt-";
    private static final String FILTER = " { type: TAG expression: 'tag' } ";

    private SampleCalls() {}

    /// Returns a request. Receives with different numbers are different attempts.
    public static Message of(Method method, String topic, int number) {
        var request = method.request().newBuilderForType();
        try {
            TextFormat.merge(
                    text(method).replace(SampleFrames.TOPIC, topic).replace(ATTEMPT, ATTEMPT + number), request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalStateException("the sample of " + method + " is malformed", e);
        }
        return request.build();
    }

    private static String text(Method method) {
        return switch (method) {
            case QUERY_ROUTE -> TOPIC + "endpoints" + ENDPOINTS;
            case QUERY_ASSIGNMENT -> TOPIC + GROUP + "endpoints" + ENDPOINTS;
            case HEARTBEAT -> GROUP + "client_type: SIMPLE_CONSUMER";
            case NOTIFY_CLIENT_TERMINATION -> GROUP;
            case SEND_MESSAGE ->
                "messages {" + TOPIC + "user_properties { key: 'key' value: 'value' } body: 'body'"
                        + " system_properties { message_id: 'id' tag: 'tag' keys: 'key' } }";
            case RECEIVE_MESSAGE ->
                GROUP + "message_queue {" + TOPIC + "broker { name: 'broker-a' endpoints" + ENDPOINTS + "}"
                        + " accept_message_types: NORMAL } filter_expression" + FILTER + "batch_size: 1"
                        + " invisible_duration { seconds: 600 } long_polling_timeout { nanos: 600000000 }"
                        + " attempt_id: '" + ATTEMPT + "' auto_renew: false";
            case ACK_MESSAGE -> GROUP + TOPIC + "entries {" + HANDLE + "}";
            case CHANGE_INVISIBLE_DURATION -> GROUP + TOPIC + HANDLE + "invisible_duration { seconds: 600 }";
            case FORWARD_MESSAGE_TO_DEAD_LETTER_QUEUE -> GROUP + TOPIC + HANDLE;
            case END_TRANSACTION -> TOPIC + "message_id: 'id' transaction_id: 'id' resolution: COMMIT";
            case RECALL_MESSAGE -> TOPIC + "recall_handle: 'handle'";
            case TELEMETRY ->
                "settings { client_type: SIMPLE_CONSUMER access_point" + ENDPOINTS + "subscription {" + GROUP
                        + "subscriptions {" + TOPIC + "expression" + FILTER + "} } user_agent { hostname: 'host' }"
                        + " backoff_policy { customized_backoff { next { seconds: 1 } } } }";
            case CHECK, WATCH -> "service: 'service'";
            case SERVER_REFLECTION_INFO -> "host: 'host' list_services: '*'";
        };
    }
}
