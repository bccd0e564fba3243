// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.RegistrationRequest.RegisterBroker;
import io.trijet.protocol.RegistrationRequest.Replica;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.remoting.protocol.body.RegisterBrokerBody;
import org.apache.rocketmq.remoting.protocol.header.namesrv.RegisterBrokerRequestHeader;
import org.junit.jupiter.api.Test;

/// Registrations written by the classes of official brokers.
final class RegistrationRequestTest {
    private final RegisterBrokerRequestHeader header = new RegisterBrokerRequestHeader();
    private final RegisterBrokerBody body = new RegisterBrokerBody();

    RegistrationRequestTest() {
        header.setClusterName("DefaultCluster");
        header.setBrokerName("broker-old");
        header.setBrokerId(0L);
        header.setBrokerAddr("10.0.0.8:10911");
        header.setHaServerAddr("10.0.0.8:10912");
        var topics = body.getTopicConfigSerializeWrapper();
        topics.getDataVersion().nextVersion(7);
        topics.getTopicConfigTable().put("T", new TopicConfig("T", 4, 8, 6, 1));
    }

    private Request read(boolean isCompressed, int wrongBy) throws Exception {
        byte[] bytes = body.encode(isCompressed);
        header.setCompressed(isCompressed);
        header.setBodyCrc32(UtilAll.crc32(bytes) + wrongBy);
        var frame = Official.frame(Official.request(RequestCode.REGISTER_BROKER, header, bytes, SerializeType.JSON));
        return Command.of(frame.code()).orElseThrow().read(frame);
    }

    @Test
    void a_registration_is_read() throws Exception {
        var read = (RegisterBroker) read(false, 0);

        assertThat(read.replica()).isEqualTo(new Replica("DefaultCluster", "broker-old", 0, "10.0.0.8:10911"));
        assertThat(read.haAddress()).isEqualTo("10.0.0.8:10912");
        assertThat(read.timeoutMillis()).isEqualTo(120_000);
        assertThat(read.topics().version().stateVersion()).isEqualTo(7);
        assertThat(read.topics().version().counter()).isOne();
        var topic = read.topics().topics().getFirst();
        assertThat(topic.name()).isEqualTo("T");
        assertThat(topic.readQueues()).isEqualTo(4);
        assertThat(topic.writeQueues()).isEqualTo(8);
        assertThat(topic.sysFlag()).isOne();
    }

    @Test
    void a_damaged_or_compressed_registration_is_rejected() {
        assertThatThrownBy(() -> read(false, 1)).hasMessageContaining("checksum does not match");
        assertThatThrownBy(() -> read(true, 0)).hasMessageContaining("compressedRegister = false");
    }
}
