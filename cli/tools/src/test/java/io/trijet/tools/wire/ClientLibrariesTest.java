// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.remoting.netty.NettyRemotingAbstract;
import org.apache.rocketmq.remoting.netty.TlsHelper;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The tools have only some libraries of RocketMQ's client (`pom.xml`). These are what it does beyond a plain send and
/// receive, which the test of the package covers.
final class ClientLibrariesTest {
    @ParameterizedTest
    @EnumSource
    void the_bundled_client_libraries_read_compressed_messages(CompressionType type) throws Exception {
        var message = new MessageExt();
        message.setTopic("orders");
        message.setBody("hello".repeat(100).getBytes(UTF_8));
        message.setBornHost(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
        message.setStoreHost(new InetSocketAddress(InetAddress.getLoopbackAddress(), 2));
        message.setSysFlag(MessageSysFlag.COMPRESSED_FLAG | type.getCompressionFlag());
        var stored = MessageDecoder.encode(message, true);
        assertThat(stored.length).isLessThan(message.getBody().length);
        assertThat(MessageDecoder.decode(ByteBuffer.wrap(stored), true, true).getBody())
                .isEqualTo(message.getBody());
    }

    @Test
    void the_bundled_client_libraries_sign_requests() {
        var request = RemotingCommand.createRequestCommand(RequestCode.HEART_BEAT, null);
        new AclClientRPCHook(new SessionCredentials("alice", "secret")).doBeforeRequest("127.0.0.1:1", request);
        assertThat(request.getExtFields()).containsKey(SessionCredentials.SIGNATURE);
    }

    @Test
    void the_bundled_client_libraries_build_a_tls_context() throws Exception {
        assertThat(TlsHelper.buildSslContext(true).isClient()).isTrue();
    }

    @Test
    void the_bundled_client_libraries_respond_to_broker_requests() {
        var channel = new EmbeddedChannel();
        var request = RemotingCommand.createRequestCommand(RequestCode.GET_CONSUMER_RUNNING_INFO, null);
        var response = RemotingCommand.createResponseCommand(0, "");
        NettyRemotingAbstract.writeResponse(channel, request, response, null, null);
        assertThat(channel.outboundMessages()).containsExactly(response);
    }
}
