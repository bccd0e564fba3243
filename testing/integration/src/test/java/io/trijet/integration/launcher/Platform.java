// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// The systems that the launcher's tests imitate through environment variables.
enum Platform {
    /// This machine as it is.
    LINUX,
    /// Linux with POSIX tools only.
    MINIMAL_LINUX,
    /// POSIX tools that reject other options, macOS's `OSTYPE`, and its soft limit of 256 open files. The shell is
    /// the one that `TRIJET_TEST_BASH` names, which should be Bash 3.2, or else this machine's.
    MACOS;

    /// The available tools, each with the POSIX options that it accepts. `readlink` is in POSIX since 2024.
    private static final String TOOLS = """
            awk -v
            cat
            cksum
            cp -pf
            find -type -name -exec
            grep -q -vE
            mkdir -p
            mv -f
            ps -A -o -p
            readlink
            rm -f -rf
            sh -c
            sleep
            sort
            tail -n
            tee
            touch
            tr
            """;

    /// Installs this system's tools beside the checkout's Maven, and returns the variables that select them.
    Map<String, String> prepare(Checkout checkout) throws IOException {
        var variables = new HashMap<String, String>();
        if (this == LINUX) return variables;
        for (var line : TOOLS.lines().toList()) {
            var name = line.split(" ", -1)[0];
            Checkout.program(checkout.tools().resolve(name), """
            #!/bin/sh
            for word; do
              case $word in -*) case "%s " in *" $word "*) ;; *) echo "$0: illegal option $word" >&2; exit 2 ;; esac ;; esac
            done
            exec '%s' "$@"
            """.formatted(line, Checkout.where(name)));
        }
        var bash = Checkout.where("bash").toString();
        if (this == MACOS) {
            bash = System.getenv().getOrDefault("TRIJET_TEST_BASH", bash);
            variables.put("OSTYPE", "darwin24");
        }
        Checkout.program(checkout.tools().resolve("bash"), "#!/bin/sh\nulimit -S -n 256\nexec '" + bash + "' \"$@\"\n");
        variables.put("PATH", checkout.tools().toString());
        return variables;
    }
}
