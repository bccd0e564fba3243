// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ExpiryRuleTest {
    @Test
    void an_operator_is_notified_in_time_and_then_that_it_is_late() throws IOException {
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
