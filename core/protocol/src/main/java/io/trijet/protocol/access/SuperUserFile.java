// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

/// The content of the file `super-user` in a node's data directory: the recovery path for an operator who has lost the
/// super user's secret and has write access to that directory. `trijet user recover` writes the file; the node reads
/// it, writes its response into it, and deletes it once the cluster has this super user.
///
/// ```
/// accessKey: admin        taken        refused: REASON
/// secretKey: SECRET
/// ```
public sealed interface SuperUserFile {
    String NAME = "super-user";

    /// A request to make this user a super user with this secret.
    record Requested(Credentials user) implements SuperUserFile {
        @Override
        public String text() {
            return user.toLines();
        }
    }

    /// The node has read the request and is submitting it to the cluster.
    record Taken() implements SuperUserFile {
        @Override
        public String text() {
            return TAKEN + "\n";
        }
    }

    /// The request was rejected for the given reason.
    record Rejected(String reason) implements SuperUserFile {
        @Override
        public String text() {
            return REJECTED + reason + "\n";
        }
    }

    String TAKEN = "taken";
    String REJECTED = "refused: ";

    String text();

    static SuperUserFile parse(String text) {
        var line = text.strip();
        if (line.equals(TAKEN)) return new Taken();
        if (line.startsWith(REJECTED)) return new Rejected(line.substring(REJECTED.length()));
        try {
            return new Requested(Credentials.parse(text));
        } catch (IllegalArgumentException e) {
            return new Rejected(String.valueOf(e.getMessage()));
        }
    }
}
