// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.JWTClaimsSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RolesClaimTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            groups                | {"groups":["a b","c:d"]}                   | a b,c:d | held ['a b', 'c:d']
            groups                | {"groups":"a"}                             | a       | held ['a']
            groups                | {"groups":[null,"a",7]}                    | a       | held ['a']
            groups                | {"groups":[]}                              | ``      | held []
            groups                | {"groups":null}                            | ``      | was null
            groups                | {"groups":{"a":1}}                         | ``      | held no strings but {a=1}
            groups                | {"roles":["a"],"b":1}                      | ``      | no claim 'groups' (oidc-roles-claim), only ['b', 'roles']
            groups                | {"_claim_names":{"groups":"src1"}}         | ``      | above 200 groups
            realm_access.roles    | {"realm_access":{"roles":["a"]}}           | a       | 'realm_access.roles' held ['a']
            realm_access.roles    | {"realm_access":null}                      | ``      | no claim 'realm_access.roles'
            realm_access.roles    | {"realm_access":{"roles":null}}            | ``      | was null
            https://a.com/roles   | {"https://a.com/roles":["a"]}              | a       | held ['a']
            access.my.app.roles   | {"access":{"my":{},"my.app":{"roles":"a"}}} | a      | held ['a']
            a.b                   | {"a.b":"flat","a":{"b":"nested"}}          | nested  | held ['nested']
            email                 | {"email":"a@b","email_verified":true}      | a@b     | held ['a@b']
            email                 | {"email":"a@b","email_verified":false}     | ``      | has not verified
            email                 | {"email":"a@b","email_verified":"false"}   | ``      | has not verified
            """)
    void the_description_says_which_claim_was_read_and_what_it_held(
            String name, String token, String groups, String description) throws Exception {
        var claim = RolesClaim.read(name, JWTClaimsSet.parse(token).getClaims());
        assertThat(String.join(",", claim.groups())).isEqualTo(groups);
        assertThat(claim.description()).contains(description);
    }

    @Test
    void long_values_are_shortened() {
        var longest = "x".repeat(Excerpt.MAX_CHARS);
        assertThat(Excerpt.of(longest)).isEqualTo(longest);
        assertThat(Excerpt.of(longest + "y")).isEqualTo(longest + "...");
        assertThat(Excerpt.of(longest.substring(1) + "\uD83D\uDE00")).isEqualTo(longest.substring(1) + "...");
        assertThat(Excerpt.of(List.of(longest, "y"))).endsWith("x...] (2 in all)");
    }
}
