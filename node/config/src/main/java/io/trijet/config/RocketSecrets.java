// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.config.ConfigText.Comment;
import io.trijet.protocol.config.ConfigText.Setting;
import java.util.regex.Pattern;

/// Recognizes the lines of a RocketMQ file that may contain a secret. Pure.
final class RocketSecrets {
    /// The words in keys and comments that indicate a secret, in English and Chinese.
    private static final String WORDS =
            "passw(or)?d|passphrase|pwd|secret([-_ ]?key)?|credentials?|access[-_ ]?key|token"
                    + "|initAuthenticationUser|socksProxyConfig|metricsGrpcExporterHeader|密码|密钥|口令";
    private static final String URL_WITH_PASSWORD = "://[^/@:\\s]*:[^/@\\s]*@";
    private static final Pattern MENTION = Pattern.compile("(?i)" + WORDS + "|" + URL_WITH_PASSWORD);
    /// A value needs more evidence than a word, because it may be a path such as `/run/secrets/tls.key`.
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)(" + WORDS + ")([\"']\\s*:|\\s*=)|" + URL_WITH_PASSWORD);

    private RocketSecrets() {}

    static boolean mayBeIn(ConfigText.Line line) {
        return switch (line) {
            case Comment(var text) -> MENTION.matcher(text).find();
            case Setting(var name, var value) -> MENTION.matcher(name).find() || areInValue(value);
        };
    }

    static boolean areInValue(String value) {
        return ASSIGNMENT.matcher(value).find();
    }
}
