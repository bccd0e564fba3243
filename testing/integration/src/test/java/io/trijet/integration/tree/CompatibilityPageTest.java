// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Command;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;

/// `docs/compatibility.md` names as refused what is refused.
final class CompatibilityPageTest {
    private static final Pattern CODE = Pattern.compile("`([A-Z][A-Z0-9_]+)`");

    @Test
    void requests_that_the_page_calls_rejected_are_not_answered() throws Exception {
        String page = SourceTree.read(SourceTree.root().resolve("docs/compatibility.md"));
        String table = page.substring(page.indexOf("## Unsupported requests"));
        List<String> rejected = table.lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1)[1])
                .flatMap(cell -> CODE.matcher(cell).results())
                .map(found -> found.group(1))
                .toList();

        assertThat(rejected).hasSizeGreaterThan(30).doesNotHaveDuplicates();
        for (String name : rejected) {
            int code = RequestCode.class.getField(name).getInt(null);
            assertThat(Command.of(code)).as(name).isEmpty();
        }
    }
}
