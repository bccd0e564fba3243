// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessRuleTest {
    private static final AccessRule RULE = new AccessRule(Set.of("Node-0.internal", "mq1"), false, Optional.empty());

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8071, true",
        "localhost:8071, true",
        "localhost, true",
        "LocalHost:8071, true",
        "NODE-0.internal:8071, true",
        "[::1]:8071, true",
        "10.0.0.5:8071, true",
        "node-0.internal:8071, true",
        "mq1:8071, true",
        "mq1.evil.example:8071, false",
        "evil.example:8071, false",
        "evil.example, false",
        "127.0.0.1.evil.example:8071, false",
        "'', false",
    })
    void only_ip_addresses_and_the_nodes_own_names_are_accepted_as_the_host(String host, boolean isServed) {
        assertThat(RULE.rejectHost(new RequestSource(host, "", "", false)).isEmpty())
                .isEqualTo(isServed);
    }

    @ParameterizedTest
    @CsvSource({
        "'',                          '',          true",
        "'',                          none,        true",
        "http://localhost:8071,       same-origin, true",
        "http://localhost:8071,       same-site,   false",
        "https://localhost:8071,      '',          true",
        "p://localhost:8071,          '',          false",
        "http://localhost:8071//a.b,  '',          false",
        "http://localhost:9999,       '',          false",
        "http://evil.example,         '',          false",
        "null,                        '',          false",
        "'not a uri',                 '',          false",
        "'',                          cross-site,  false",
    })
    void cross_site_requests_are_rejected(String origin, String site, boolean isServed) {
        assertThat(RULE.rejectPage(new RequestSource("localhost:8071", origin, site, false))
                        .isEmpty())
                .isEqualTo(isServed);
    }

    @ParameterizedTest
    @CsvSource({
        "true,  false, '',                        false",
        "true,  false, Bearer 0123456789abcdef,   true",
        "true,  false, Basic OjAxMjM0NTY3ODlhYmNkZWY=, true",
        "true,  false, Basic x,                   false",
        "true,  false, 0123456789abcdef,          false",
        "true,  false, Bearer 0123456789abcdeF,   false",
        "true,  true,  '',                        true",
        "false, false, '',                        true",
    })
    void remote_callers_need_the_token_if_the_port_is_reachable_from_other_machines(
            boolean isReachable, boolean isLocal, String authorization, boolean isTrusted) {
        var token = new AccessToken("0123456789abcdef");
        var rule = new AccessRule(Set.of("host"), isReachable, isReachable ? Optional.of(token) : Optional.empty());
        var direct = new RequestSource("host", "", "", false);
        assertThat(rule.trustsAddress(direct, isLocal) || rule.hasToken(authorization))
                .isEqualTo(isTrusted);
    }

    private static AccessRule behind(String publicUrl) {
        return new AccessRule(
                Set.of("mq1"), Optional.of(new PublicUrl(URI.create(publicUrl))), false, Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "mq.example.com,              https://mq.example.com,      same-origin, true",
        "MQ.example.com:443,          https://mq.example.com,      '',          true",
        "mq.example.com,              '',                          '',          true",
        "127.0.0.1:8071,              https://mq.example.com,      same-origin, true",
        "mq1:8071,                    http://mq1:8071,             same-origin, true",
        "mq.example.com,              http://mq.example.com,       '',          false",
        "mq.example.com,              https://mq.example.com:8443, '',          false",
        "mq.example.com,              https://other.example.com,   '',          false",
        "mq.example.com,              https://mq.example.com,      same-site,   false",
        "127.0.0.1:8071,              https://mq.example.com,      cross-site,  false",
        "127.0.0.1:8071,              http://mq.example.com,       '',          false",
        "127.0.0.1:8071,              https://mq.example.com.evil, '',          false",
        "mq.example.com.evil.example, '',                          '',          false",
        "example.com,                 '',                          '',          false",
    })
    void the_public_url_is_one_more_host_and_one_more_origin(
            String host, String origin, String site, boolean isServed) {
        var rule = behind("https://MQ.example.com:443/");
        var source = new RequestSource(host, origin, site, false);
        assertThat(rule.rejectHost(source).or(() -> rule.rejectPage(source)).isEmpty())
                .isEqualTo(isServed);
    }

    @ParameterizedTest
    @CsvSource({
        "mq.example.com:8443, false, https://mq.example.com:8443",
        "mq.example.com,      false, https://mq.example.com:8443",
        "127.0.0.1:8071,      true,  https://mq.example.com:8443",
        "mq.example.com:8071, false, ''",
        "127.0.0.1:8071,      false, ''",
    })
    void the_public_origin_applies_if_the_host_matches_or_the_request_is_proxied(
            String host, boolean isProxied, String origin) {
        var source = new RequestSource(host, "", "", false, false, isProxied);
        assertThat(behind("https://mq.example.com:8443").publicOrigin(source).orElse(""))
                .isEqualTo(origin);
        assertThat(RULE.publicOrigin(source)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"mq.example.com, false", "mq.example.com:1, false", "localhost:8071, true"})
    void a_request_for_the_public_name_is_never_a_local_one(String host, boolean isTrusted) {
        assertThat(behind("https://mq.example.com").trustsAddress(new RequestSource(host, "", "", false), true))
                .isEqualTo(isTrusted);
    }

    @Test
    void in_a_container_no_address_shows_that_a_caller_is_local() throws Exception {
        var loopback = InetAddress.getLoopbackAddress();
        var own = InetAddress.getByName("10.1.2.3");
        var far = InetAddress.getByName("10.1.2.4");
        var onHost = new Callers(false);
        assertThat(List.of(onHost.isLocal(loopback, own), onHost.isLocal(own, own), onHost.isLocal(far, own)))
                .containsExactly(true, true, false);
        assertThat(new Callers(true).isLocal(loopback, loopback)).isFalse();
        assertThat(Callers.isContainer(Map.of("container", "podman"))).isTrue();
        assertThat(Callers.isContainer(Map.of("HOME", "/root"))).isFalse();
        assertThat(Callers.isContainer("lxc\n")).isTrue();
        assertThat(List.of(Callers.isContainer(""), Callers.isContainer("wsl\n")))
                .containsExactly(false, false);
    }
}
