// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.trijet.environment.Address;
import io.trijet.grpc.wire.Code;
import io.trijet.protocol.SignedText;
import io.trijet.protocol.name.Language;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Client that makes a gRPC call: what its headers say, from where it came, and until when it wants an answer.
///
/// `takesOneAddress`: this kind of client does not understand a list of addresses in a route. `proof`: which user's it
/// is.
record Caller(
        String clientId,
        Language language,
        Address remote,
        Context context,
        boolean takesOneAddress,
        Optional<SignedText> proof) {
    /// A client that names no deadline gives up after this time.
    private static final long USUAL_MILLIS = 3000;
    /// Left for the answer's way.
    private static final long WAY_MILLIS = 100;

    private static final Context.Key<Caller> KEY = Context.key("caller");
    private static final Metadata.Key<String> CLIENT_ID = header("x-mq-client-id");
    private static final Metadata.Key<String> LANGUAGE = header("x-mq-language");
    private static final Metadata.Key<String> USER_AGENT = header("user-agent");
    private static final Metadata.Key<String> AUTHORIZATION = header("authorization");
    private static final Metadata.Key<String> TIME = header("x-mq-date-time");
    private static final Address UNKNOWN = new Address("0.0.0.0", 0);

    private static Metadata.Key<String> header(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /// Of the call that is being handled on this thread.
    static Caller current() {
        return KEY.get().at(Context.current());
    }

    private Caller at(Context newContext) {
        return new Caller(clientId, language, remote, newContext, takesOneAddress, proof);
    }

    ClientKey client() {
        return new ClientKey(proof.map(SignedText::user).orElse(""), clientId);
    }

    GrpcConnection connection() {
        return GrpcConnection.of(context);
    }

    /// For what is asked on its behalf when the call is over.
    Caller afterwards() {
        return at(Context.ROOT);
    }

    /// Nobody hears an answer any more.
    boolean isGone() {
        return context.isCancelled();
    }

    /// How long an answer is still of use.
    long leftMillis() {
        Deadline deadline = context.getDeadline();
        return deadline == null ? USUAL_MILLIS : deadline.timeRemaining(TimeUnit.MILLISECONDS) - WAY_MILLIS;
    }

    long leftNanos() {
        return TimeUnit.MILLISECONDS.toNanos(leftMillis());
    }

    /// Runs `then` once the client has hung up or its deadline is over.
    void whenGone(Runnable then) {
        context.addListener(_ -> then.run(), Runnable::run);
    }

    /// Runs `then` if the call ends before the client has its whole answer, at once if it has already.
    void whenCutOff(Runnable then) {
        context.addListener(
                ended -> {
                    if (ended.cancellationCause() != null) then.run();
                },
                Runnable::run);
    }

    /// Notes the caller of each call.
    static ServerInterceptor interceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                var from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                var id = text(headers, CLIENT_ID);
                if (id.isBlank())
                    return RefusedCalls.refuse(call, Code.CLIENT_ID_REQUIRED, "client id cannot be empty");
                var language = text(headers, LANGUAGE);
                var agent = text(headers, USER_AGENT);
                var caller = new Caller(
                        id,
                        language(language),
                        from instanceof InetSocketAddress socket ? address(socket) : UNKNOWN,
                        Context.ROOT,
                        language.equalsIgnoreCase("DOTNET") || agent.startsWith("grpc-node-js"),
                        Authorization.read(text(headers, AUTHORIZATION), text(headers, TIME)));
                var context = GrpcConnection.of(call.getAttributes()).in(Context.current());
                return Contexts.interceptCall(context.withValue(KEY, caller), call, headers, next);
            }
        };
    }

    private static Address address(InetSocketAddress socket) {
        return new Address(socket.getAddress().getHostAddress(), socket.getPort());
    }

    private static String text(Metadata headers, Metadata.Key<String> key) {
        @Nullable String value = headers.get(key);
        return value == null ? "" : value;
    }

    private static Language language(String name) {
        for (var language : Language.values())
            if (language.name().equals(name.toUpperCase(Locale.ROOT))) return language;
        return Language.OTHER;
    }
}
