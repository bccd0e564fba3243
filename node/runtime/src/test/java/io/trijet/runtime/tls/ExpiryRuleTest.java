// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ExpiryRuleTest {
    @Test
    void a_certificate_causes_a_warning_30_days_before_it_expires_and_while_it_is_invalid() throws IOException {
        var certificate = TestCertificates.NODE.read().certificate();
        var begins = certificate.getNotBefore().toInstant();
        var ends = certificate.getNotAfter().toInstant();
        assertThat(ExpiryRule.warning(certificate, begins)).isEmpty();
        assertThat(ExpiryRule.warning(certificate, ends.minus(Duration.ofDays(31))))
                .isEmpty();
        assertThat(ExpiryRule.warning(certificate, ends.minus(Duration.ofDays(29))))
                .get()
                .asString()
                .contains("expires at " + ends, "no restart");
        assertThat(ExpiryRule.warning(certificate, ends)).get().asString().contains("expired at " + ends);
        assertThat(ExpiryRule.warning(certificate, begins.minusSeconds(1)))
                .get()
                .asString()
                .contains("not valid before", "clock");
    }
}
