// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.entrance.login.TestProvider;
import io.trijet.protocol.RequestCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the console serves to users, token holders and people who log in through a provider.
@Tag("long")
final class ConsoleAccessTest {
    @TempDir
    private Path directory;

    private final ApiCluster cluster = new ApiCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void createUser(ApiNode node, String name, String type) throws InterruptedException {
        node.connect()
                .ask(
                        RequestCode.AUTH_CREATE_USER,
                        "username=" + name,
                        "{'username':'%s','password':'the-secret','userType':'%s'}".formatted(name, type));
    }

    private static void permit(ApiNode node, String subject, String type, String action, String resource)
            throws InterruptedException {
        node.connect()
                .ask(RequestCode.AUTH_CREATE_ACL, "subject=" + subject, """
        {'subject':'%s','policies':[{'policyType':'%s',
         'entries':[{'resource':'%s','actions':['%s'],'decision':'Allow'}]}]}""".formatted(subject, type, resource, action));
    }

    private static String[] as(String user, String secret) {
        var credentials = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
        return new String[] {"Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials)};
    }

    @Test
    void a_team_is_offered_only_the_actions_that_its_policies_allow() throws Exception {
        var node = cluster.start(directory, 1, "http-trust-local=false");
        createUser(node, "ann", "Normal");
        permit(node, "User:ann", "Custom", "Sub", "Group:read");
        permit(node, "User:ann", "Default", "Update", "Group:owned");

        for (var group : List.of("read", "owned", "other")) {
            var access = node.get("/v1/console/access?consumer=" + group, as("ann", "the-secret"));
            access.has("/mayChange", "false");
            access.has("/mayRedrive", String.valueOf(group.equals("read")));
            access.has("/mayChangeGroup", String.valueOf(group.equals("owned")));
        }
        assertThat(node.get("/v1/console/users").at("/policies/1").toString()).contains("Group:owned", "by default");
    }

    @Test
    void settings_are_changed_by_super_users_and_with_the_token_under_any_name() throws Exception {
        var node = cluster.start(directory, 1, "http-trust-local=false");
        createUser(node, "ann", "Normal");
        permit(node, "User:ann", "Custom", "Update", "Cluster:*");
        createUser(node, "root", "Super");
        var change = "{'set':{'max-topics':'500'}}";

        node.post("/v1/config", change, as("ann", "the-secret")).is(403, "super user");
        node.post("/v1/config", change, as("nobody", "the-secret")).is(403);
        node.post("/v1/config", change, as("root", "the-secret")).is(200);
        var token = Files.readString(TokenFile.of(node.config.data())).strip();
        for (var name : List.of("nobody", "ann"))
            node.post("/v1/config", change, as(name, token)).is(200);
    }

    @Test
    void a_change_is_recorded_under_the_name_of_the_person_who_made_it() throws Exception {
        try (var provider = new TestProvider()) {
            provider.change = claims -> claims.claim("groups", List.of("operators"));
            var node = cluster.start(directory, 1, "http-trust-local=false", "oidc-issuer=" + provider.issuer());
            permit(node, "Role:operators", "Custom", "Update", "Cluster:*");

            node.post("/v1/zones/enforce", "{}", "Authorization", "Bearer " + provider.token())
                    .is(200);

            cluster.eventually(
                    () -> node.get("/v1/console/history").is(200, "POST /v1/zones/enforce", "person:ann at 127.0.0.1"));
        }
    }

    @Test
    void the_files_that_the_page_names_are_served() throws Exception {
        var node = cluster.start(directory, 1);
        var files = Pattern.compile("assets/[\\w.-]+")
                .matcher(node.get("/console").text())
                .results();

        assertThat(files)
                .isNotEmpty()
                .allSatisfy(file ->
                        assertThat(node.get("/console/" + file.group()).bytes()).isNotEmpty());
        node.get("/console/assets/outdated.js").is(404, "reload /console");
    }

    @Test
    void an_invalid_request_is_rejected_with_its_reason() throws Exception {
        var node = cluster.start(directory, 1);

        node.get("/v1/console/topic").is(400, "name is missing");
        node.post("/v1/config/preview", "{'scope':'n0','set':{'retention':'1h'}}")
                .is(400, "invalid scope");
        node.post("/logout", "{}").is(404, "oidc-issuer is not set");
    }
}
