// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.RequestSignature;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Principal;
import io.trijet.shard.request.RequestFrames;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.User;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// The decrypted secrets of the users that have sent requests, ready for verifying signatures. Thread-safe.
///
/// During a rotation a user has two secrets, and both are valid.
final class Signatures {
    /// A user's current and previous signing keys. Each is empty if that secret does not exist or cannot be
    /// decrypted.
    private record Opened(User user, Optional<RequestSignature> newest, Optional<RequestSignature> former) {}

    private final UserSecrets secrets;
    private final RotatedSecrets uses;
    private final ConcurrentHashMap<String, Opened> byName = new ConcurrentHashMap<>();

    Signatures(UserSecrets secrets, RotatedSecrets uses) {
        this.secrets = secrets;
        this.uses = uses;
    }

    /// Returns false if the user's secret cannot be decrypted, because it was encrypted with another key.
    boolean canOpen(User user) {
        return opened(user).newest.isPresent();
    }

    /// Returns the user's current or previous signing key that satisfies `verifies`, or empty if neither does.
    Optional<RequestSignature> find(User user, Predicate<RequestSignature> verifies) {
        var opened = opened(user);
        var newest = opened.newest.filter(verifies);
        var found = newest.isPresent() ? newest : opened.former.filter(verifies);
        if (found.isPresent()) uses.used(user, newest.isEmpty());
        return found;
    }

    /// Returns which of the user's secrets signed the request, or `Signer.NOBODY` if none did.
    Signer signer(User user, ArrivedRequest request) {
        var proof = request.principal().flatMap(Principal::proof);
        Predicate<RequestSignature> verifies =
                key -> proof.isPresent() ? key.matches(proof.get()) : key.matches(RequestFrames.write(request));
        var opened = opened(user);
        if (opened.newest.filter(verifies).isPresent()) return Signer.of(user, user.sealedSecret());
        return opened.former
                .filter(verifies)
                .map(_ -> Signer.of(user, user.rotation().orElseThrow().formerSealed()))
                .orElse(Signer.NOBODY);
    }

    /// Returns whether `given` is one of the user's secrets, using a constant-time comparison.
    boolean isSecretOf(User user, String given) {
        boolean isNewest = isSame(user, user.sealedSecret(), given);
        boolean isFormer = user.rotation()
                .filter(rotation -> isSame(user, rotation.formerSealed(), given))
                .isPresent();
        if (isNewest || isFormer) uses.used(user, !isNewest);
        return isNewest || isFormer;
    }

    private boolean isSame(User user, String sealed, String given) {
        var secret = secrets.open(user.name(), sealed);
        return secret.isPresent()
                && MessageDigest.isEqual(
                        secret.get().getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }

    private Opened opened(User user) {
        var known = byName.get(user.name());
        if (known != null && known.user.equals(user)) return known;
        var opened = new Opened(
                user,
                signature(user, user.sealedSecret()),
                user.rotation().flatMap(rotation -> signature(user, rotation.formerSealed())));
        byName.put(user.name(), opened);
        return opened;
    }

    private Optional<RequestSignature> signature(User user, String sealed) {
        return secrets.open(user.name(), sealed).map(RequestSignature::new);
    }

    /// Evicts the secrets of deleted users.
    void retain(AccessTable table) {
        byName.values().removeIf(opened -> table.user(opened.user.name()) == null);
    }
}
