// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.AddressRange;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.List;

/// Encodes and decodes users and policies in state changes. A policy is stored as the strings that tools write, in the
/// order of `PolicyEntry`.
final class AccessCodec {
    private AccessCodec() {}

    static void user(StateWriter out, User user) {
        out.text(user.name()).text(user.sealedSecret()).bool(user.isSuper()).bool(user.isEnabled());
    }

    static User user(StateReader in) {
        return new User(in.text(), in.text(), in.bool(), in.bool());
    }

    /// Writes a user, followed by its previous secret and the rotation's timestamps.
    static void rotatedUser(StateWriter out, User user, SecretRotation rotation) {
        user(out, user);
        out.text(rotation.formerSealed()).int64(rotation.untilMillis());
        out.int64(rotation.newUsedMillis()).int64(rotation.formerUsedMillis());
    }

    static User rotatedUser(StateReader in) {
        return user(in).with(new SecretRotation(in.text(), in.int64(), in.int64(), in.int64()));
    }

    static void use(StateWriter out, SecretUse use) {
        out.text(use.user()).int64(use.newMillis()).int64(use.formerMillis());
    }

    static SecretUse use(StateReader in) {
        return new SecretUse(in.text(), in.int64(), in.int64());
    }

    static void roles(StateWriter out, RolesOfUser given) {
        texts(out.text(given.user()), given.roles());
    }

    static RolesOfUser roles(StateReader in) {
        return new RolesOfUser(in.text(), texts(in));
    }

    static void acl(StateWriter out, Acl acl) {
        out.text(acl.user());
        StateChangeCodec.list(out, acl.custom(), AccessCodec::entry);
        StateChangeCodec.list(out, acl.defaults(), AccessCodec::entry);
    }

    static Acl acl(StateReader in) {
        return new Acl(
                in.text(),
                StateChangeCodec.list(in, AccessCodec::entry),
                StateChangeCodec.list(in, AccessCodec::entry));
    }

    private static void entry(StateWriter out, PolicyEntry entry) {
        out.text(entry.resource().toString());
        texts(out, entry.actions().stream().map(Action::text).toList());
        texts(out, entry.sources().stream().map(AddressRange::toString).toList());
        out.text(entry.decision());
    }

    private static PolicyEntry entry(StateReader in) {
        try {
            return AclInfo.entry(in.text(), texts(in), texts(in), in.text());
        } catch (MalformedJsonException e) {
            throw new UnknownStateException("policy: " + e.getMessage());
        }
    }

    private static void texts(StateWriter out, List<String> texts) {
        StateChangeCodec.list(out, texts, StateWriter::text);
    }

    private static List<String> texts(StateReader in) {
        return StateChangeCodec.list(in, StateReader::text);
    }
}
