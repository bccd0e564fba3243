// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

/// How the console reads a leader's response about a topic's queues.
final class ClusterQueriesTest {
    @Test
    void a_missing_topic_has_no_queues_but_any_other_error_is_unknown() {
        assertThat(ClusterQueries.queuesOf(response(ResponseCode.TOPIC_NOT_EXIST), "T"))
                .hasValueSatisfying(queues -> assertThat(queues).isEmpty());
        assertThat(ClusterQueries.queuesOf(response(ResponseCode.SYSTEM_BUSY), "T"))
                .isEmpty();
        assertThat(ClusterQueries.queuesOf(response(ResponseCode.SERVICE_NOT_AVAILABLE), "T"))
                .isEmpty();
    }

    private static Frame response(int code) {
        return new Frame(HeaderEncoding.JSON, code, Language.JAVA, 513, 1, 1, null, Fields.NONE, MemorySegment.NULL);
    }
}
