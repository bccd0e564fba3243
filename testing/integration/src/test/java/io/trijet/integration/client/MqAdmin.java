// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.srvutil.ServerUtil;
import org.apache.rocketmq.tools.command.MQAdminStartup;
import org.apache.rocketmq.tools.command.SubCommand;
import org.apache.rocketmq.tools.command.SubCommandException;
import org.jspecify.annotations.Nullable;

/// The commands of the official `mqadmin` in this process, and what they print, errors too.
///
/// Each takes up to 3 s to end, in which the official client waits for a thread of its own: several run at once.
public final class MqAdmin {
    private static final int AT_ONCE = 8;
    private static final int MAX_REPEATED = 3;
    /// Each command names its client by the millisecond in which it begins. Two of one name share a client: the
    /// second is refused, or loses its connections when the first ends.
    private static final List<String> SHARED_CLIENT = List.of("has created already", "connect to  failed");

    private static final PrintStream USUAL = System.out;
    private static final InheritableThreadLocal<OutputStream> CAPTURED = new InheritableThreadLocal<>();

    static {
        PrintStream printed = new PrintStream(new ByThread(), true, UTF_8);
        System.setOut(printed);
        System.setErr(printed);
    }

    private MqAdmin() {}

    /// One command as an operator types it, blanks between its words.
    public static String run(String namesrv, String command) {
        return run(namesrv, null, command);
    }

    /// The same as a user, whose requests `hook` signs.
    static String run(String namesrv, @Nullable RPCHook hook, String command) {
        String printed = once(namesrv, hook, command);
        for (int i = 0; i < MAX_REPEATED && SHARED_CLIENT.stream().anyMatch(printed::contains); i++)
            printed = once(namesrv, hook, command);
        return printed;
    }

    private static String once(String namesrv, @Nullable RPCHook hook, String command) {
        System.setProperty(MixAll.NAMESRV_ADDR_PROPERTY, namesrv);
        ByteArrayOutputStream captured = new ByteArrayOutputStream();
        CAPTURED.set(captured);
        try {
            Official.run(command.split(" ", -1), hook);
        } finally {
            CAPTURED.remove();
        }
        return captured.toString(UTF_8);
    }

    /// What each of the commands prints.
    static Map<String, String> runAll(String namesrv, List<String> commands) throws Exception {
        Map<String, String> printed = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE)) {
            Map<String, Future<String>> running = new LinkedHashMap<>();
            for (String command : commands) running.put(command, threads.submit(() -> run(namesrv, command)));
            for (Map.Entry<String, Future<String>> one : running.entrySet())
                printed.put(one.getKey(), one.getValue().get());
        }
        return printed;
    }

    /// The official program, but with a new object for each run: they remember a client that was shut down.
    private static final class Official extends MQAdminStartup {
        private static final List<SubCommand> COMMANDS = commands();

        private static List<SubCommand> commands() {
            initCommand();
            return List.copyOf(SUB_COMMANDS);
        }

        static void run(String[] words, @Nullable RPCHook hook) {
            SubCommand command = command(words[0]);
            Options options = ServerUtil.buildCommandlineOptions(new Options());
            CommandLine line = ServerUtil.parseCmdLine(
                    "mqadmin " + words[0],
                    Arrays.copyOfRange(words, 1, words.length),
                    command.buildCommandlineOptions(options),
                    new DefaultParser());
            try {
                command.execute(line, options, hook);
            } catch (SubCommandException e) {
                e.printStackTrace(System.out);
            }
        }

        private static SubCommand command(String name) {
            for (SubCommand command : COMMANDS) {
                if (!command.commandName().equalsIgnoreCase(name)) continue;
                try {
                    return command.getClass().getDeclaredConstructor().newInstance();
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(name, e);
                }
            }
            throw new IllegalArgumentException("mqadmin has no command " + name);
        }
    }

    private static final class ByThread extends OutputStream {
        private static OutputStream target() {
            OutputStream own = CAPTURED.get();
            return own == null ? USUAL : own;
        }

        @Override
        public void write(int one) throws IOException {
            target().write(one);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            target().write(bytes, from, length);
        }
    }
}
