// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.name;

import java.util.List;

/// Implementation language of a client (RocketMQ: `LanguageCode`).
public enum Language {
    JAVA(0),
    CPP(1),
    DOTNET(2),
    PYTHON(3),
    DELPHI(4),
    ERLANG(5),
    RUBY(6),
    OTHER(7),
    HTTP(8),
    GO(9),
    PHP(10),
    OMS(11),
    RUST(12),
    NODE_JS(13);

    private static final List<Language> BY_CODE = List.of(values());

    private final int wireCode;

    Language(int wireCode) {
        this.wireCode = wireCode;
    }

    public int wireCode() {
        return wireCode;
    }

    /// Returns the language with this wire code, or `OTHER` if the code is unknown.
    public static Language ofWireCode(int code) {
        return code >= 0 && code < BY_CODE.size() ? BY_CODE.get(code) : OTHER;
    }

    public static List<Language> all() {
        return BY_CODE;
    }
}
