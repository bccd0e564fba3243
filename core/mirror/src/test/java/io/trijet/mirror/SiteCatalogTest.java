// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.MessageQueue;
import org.junit.jupiter.api.Test;

final class SiteCatalogTest {
    @Test
    void the_progress_of_a_group_may_exceed_the_limits_of_a_request() {
        var site = new CatalogSite();
        for (int i = 0; i < 40_000; i++)
            site.progress.put(
                    new MessageQueue("orders-" + i / 8, CatalogSite.A, i % 8), new ConsumeStats.Progress(1, 1, 1, 0));

        assertThat(new SiteCatalog(site.connect()).progress("g").join()).hasSize(40_000);
    }
}
