// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.common.uri.UriPath;
import io.helidon.http.Method;
import io.helidon.http.PathMatcher;
import io.helidon.http.PathMatchers;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The table of the lab's paths and their methods. It is the single source for the list at `/` and for the error that
/// names the allowed methods. Filled while the server is built, read-only afterwards.
public final class LabRoutes {
    private final HttpRouting.Builder routing;
    private final List<Route> all = new ArrayList<>();

    /// Handles one request, and returns either a `Reply` or a value to write as JSON. Any exception becomes an
    /// error response.
    public interface Action {
        Object answer(ServerRequest request) throws Exception;
    }

    private record Route(String method, String path, PathMatcher matcher, boolean isChange) {}

    LabRoutes(HttpRouting.Builder routing) {
        this.routing = routing;
    }

    /// Registers a GET route. It also serves HEAD, for which the connection omits the body.
    public void get(String path, Action action) {
        add(Method.GET, path, action, false);
        routing.route(Method.HEAD, path, handler(action));
    }

    /// Registers a GET route that has side effects or is long-running. A HEAD request for it succeeds without
    /// running the action.
    public void getToRun(String path, boolean isChange, Action action) {
        add(Method.GET, path, action, isChange);
        routing.route(Method.HEAD, path, (_, response) -> response.send());
    }

    public void post(String path, Action action) {
        add(Method.POST, path, action, true);
    }

    public void delete(String path, Action action) {
        add(Method.DELETE, path, action, true);
    }

    private static Handler handler(Action action) {
        return (request, response) -> LabServer.answer(request, response, action);
    }

    private void add(Method method, String path, Action action, boolean isChange) {
        routing.route(method, path, handler(action));
        all.add(new Route(method.text(), path, PathMatchers.create(path), isChange));
    }

    /// Returns whether the request matches a mutating route; false if no route matches.
    boolean isChange(Method method, UriPath path) {
        return all.stream()
                .anyMatch(route -> route.isChange()
                        && route.method().equals(method.text())
                        && route.matcher().match(path).accepted());
    }

    /// Returns the HTTP methods that the path accepts; empty for an unknown path.
    List<String> methods(UriPath path) {
        return all.stream()
                .filter(route -> route.matcher().match(path).accepted())
                .map(Route::method)
                .distinct()
                .toList();
    }

    /// Lists the routes under a path, as `METHOD base/path/one|two`. Paths that differ only in their last segment
    /// share a line.
    public List<String> summary(String below, String base) {
        var lines = new LinkedHashMap<String, List<String>>();
        for (var route : all) {
            if (!route.path().startsWith(below + "/")) continue;
            int end = route.path().lastIndexOf('/') + 1;
            var last = route.path().substring(end);
            // A path that ends in a parameter gets its own line.
            var start = last.startsWith("{") ? route.path() : route.path().substring(0, end);
            lines.computeIfAbsent(String.format("%-6s %s%s", route.method(), base, start), _ -> new ArrayList<>())
                    .add(last.startsWith("{") ? "" : last);
        }
        return lines.entrySet().stream()
                .map(line -> line.getKey() + String.join("|", line.getValue()))
                .sorted()
                .toList();
    }
}
