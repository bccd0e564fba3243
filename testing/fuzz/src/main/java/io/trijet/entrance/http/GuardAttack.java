// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.http.AccessRule;
import io.trijet.http.RequestSource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Fuzzes the headers for the control API's access rules, one per line: host, origin, fetch site, content
/// type.
public final class GuardAttack implements FuzzTarget {
    private static final AccessRule RULE = new AccessRule(Set.of("node.example"), false, Optional.empty());

    @Override
    public void attack(byte[] input) {
        var lines = new String(input, StandardCharsets.UTF_8).split("\n", 4);
        if (lines.length < 4) return;
        var asked = new RequestSource(lines[0], lines[1], lines[2], false);
        boolean mayRead = RULE.rejectHost(asked).isEmpty();
        boolean mayChange =
                mayRead && HttpAccess.isJson(lines[3]) && RULE.rejectPage(asked).isEmpty();
        boolean isForeignPage = !asked.origin().isEmpty() && !asked.origin().endsWith("//" + asked.host());
        if (isForeignPage && mayChange)
            throw new AssertionError("a cross-site page is allowed to make changes: " + asked);
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                "127.0.0.1:8071\nhttp://127.0.0.1:8071\nsame-origin\napplication/json".getBytes(StandardCharsets.UTF_8),
                "[::1]:8071\n\nnone\napplication/json; charset=utf-8".getBytes(StandardCharsets.UTF_8),
                "evil.example\nhttp://evil.example\ncross-site\ntext/plain".getBytes(StandardCharsets.UTF_8));
    }
}
