// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestSignatureTest {
    private static final RequestSignature TEAM_A = new RequestSignature("s3cret-\u00fc");

    /// A send as RocketMQ 5.5.0's `AclClientRPCHook` signs it, in both encodings.
    private static final String JSON =
            "000001490000013e7b22636f6465223a3331302c226578744669656c6473223a7b224163636573734b6579223a227465616d2d61222c2261223a22"
                    + "7067222c2262223a226f7264657273222c2263223a22544257313032222c2264223a2234222c2265223a2231222c2266223a2230222c226722"
                    + "3a2231373935343034353130343931222c2268223a2230222c2269223a224b4559535c75303030316b5c7530303032222c226a223a2230222c"
                    + "226b223a2266616c7365222c226d223a2266616c7365222c225369676e6174757265223a22484a4334586f61435472376e363433782b6a7931"
                    + "684d4d685958593d227d2c22666c6167223a302c226c616e6775616765223a224a415641222c226f7061717565223a302c2273657269616c69"
                    + "7a655479706543757272656e74525043223a224a534f4e222c2276657273696f6e223a3531337d6772c3bcc39f65";

    private static final String BINARY =
            "000000e5010000da0136000201000000020000000000000000000000c500094163636573734b6579000000067465616d2d61000161000000027067"
                    + "000162000000066f7264657273000163000000065442573130320001640000000134000165000000013100016600000001300001670000000d"
                    + "313739353430343531303439310001680000000130000169000000074b455953016b0200016a000000013000016b0000000566616c73650001"
                    + "6d0000000566616c736500095369676e61747572650000001c484a4334586f61435472376e363433782b6a7931684d4d685958593d6772c3bc"
                    + "c39f65";

    private static Frame frame(String hex) throws MalformedFrameException {
        return Official.frame(MemorySegment.ofArray(HexFormat.of().parseHex(hex)));
    }

    private static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {JSON, BINARY})
    void a_request_signed_by_the_official_client_is_accepted(String hex) throws Exception {
        assertThat(TEAM_A.matches(frame(hex))).isTrue();
        assertThat(new RequestSignature("another").matches(frame(hex))).isFalse();
    }

    /// As the Java client 5.2.2 signs the time of a call.
    @Test
    void the_signature_of_a_client_of_version_5_is_accepted() {
        var signature = "27AD125F1059F6809835116E03A11890F1E532FD";
        var secret = new RequestSignature("secret1");
        assertThat(secret.matches(new SignedText("user1", "20261221T160128Z", signature)))
                .isTrue();
        assertThat(secret.matches(new SignedText("user1", "20261221T160129Z", signature)))
                .isFalse();
        assertThat(secret.matches(new SignedText("user1", "20261221T160128Z", "")))
                .isFalse();
    }

    @Test
    void no_field_and_no_byte_of_the_body_can_be_changed() throws Exception {
        var signed = frame(JSON);
        var other =
                Fields.builder().addAll(signed.fields()).add("b", "payments").build();
        assertThat(TEAM_A.matches(signed.withFields(other))).isFalse();
        assertThat(TEAM_A.matches(signed.withBody(bytes("hello")))).isFalse();
        assertThat(TEAM_A.matches(signed.withFields(Fields.of("AccessKey", "team-a"))))
                .isFalse();
    }

    @Test
    void a_request_is_signed_as_the_official_client_does() throws Exception {
        var fields = Fields.builder();
        frame(BINARY).fields().forEach((name, value) -> {
            if (!name.equals("Signature") && !name.equals("AccessKey")) fields.add(name, value);
        });
        var signed = TEAM_A.sign(frame(BINARY).withFields(fields.build()), "team-a");
        assertThat(signed.fields().get("Signature")).isEqualTo("HJC4XoaCTr7n643x+jy1hMMhYXY=");
    }

    @Test
    void clients_up_to_4_9_3_add_a_field_after_signing() throws Exception {
        var signed = frame(BINARY);
        var later = Fields.builder()
                .addAll(signed.fields())
                .add("_UNIQUE_KEY_QUERY", "true")
                .build();
        var fresh = signed.withFields(later);
        var old = new Frame(
                fresh.encoding(),
                fresh.code(),
                fresh.language(),
                399,
                fresh.opaque(),
                fresh.flag(),
                fresh.remark(),
                later,
                fresh.body());
        assertThat(TEAM_A.matches(fresh)).isFalse();
        assertThat(TEAM_A.matches(old)).isTrue();
    }

    @Test
    void many_fields_in_any_order_give_one_signature() {
        var up = Fields.builder();
        var down = Fields.builder();
        for (int i = 0; i < 60; i++) {
            up.add("field" + (100 + i), i);
            down.add("field" + (159 - i), 59 - i);
        }
        assertThat(signature(up.build())).isEqualTo(signature(down.build()));
    }

    private static String signature(Fields fields) {
        var request = new Frame(
                HeaderEncoding.JSON, 1, Language.JAVA, FrameCodec.VERSION, 0, 0, null, fields, Response.NO_BODY);
        return String.valueOf(TEAM_A.sign(request, "team-a").fields().get("Signature"));
    }
}
