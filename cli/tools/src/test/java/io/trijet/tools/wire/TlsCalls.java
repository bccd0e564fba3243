// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/// A program that takes its TLS from the environment, and asks brokers with the official client and with
/// `RemotingClient`.
/// One line for each: `answered` or `refused`, twice. A process of its own: both clients read their settings once.
final class TlsCalls {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private TlsCalls() {}

    public static void main(String[] arguments) throws Exception {
        ClientTls.configure(System.getenv());
        var official = new NettyRemotingClient(new NettyClientConfig());
        official.start();
        for (var broker : arguments) {
            var request = RemotingCommand.createRequestCommand(RequestCode.GET_BROKER_CLUSTER_INFO, null);
            var first = outcome(() -> official.invokeSync(broker, request, PATIENCE.toMillis()));
            var second = outcome(() -> {
                try (var client = OwnCredentials.connect(Address.parse(broker), PATIENCE)) {
                    return client.call(RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE);
                }
            });
            System.out.println(first + " " + second);
        }
        System.exit(0);
    }

    private static String outcome(Callable<Object> call) {
        try {
            call.call();
            return "answered";
        } catch (Exception e) {
            return "refused";
        }
    }
}
