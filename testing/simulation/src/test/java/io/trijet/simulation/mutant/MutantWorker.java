// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;

/// The program in a `MutantJvm`. It runs the request on each line of its input, and prints the exit code.
///
/// A request has these fields, separated by tabs: the log file, the directory of the patched classes or nothing, `sim`
/// or `junit`, and the arguments. Each mutant gets its own copy of the project's classes, so it shares no state with
/// others, while the JDK, the libraries and the unpatched classes warm up only once.
final class MutantWorker {
    private MutantWorker() {}

    public static void main(String[] ignored) throws IOException, ReflectiveOperationException {
        var responses = System.out;
        var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var patched = new PatchedClasses(".");
        for (var line = requests.readLine(); line != null; line = requests.readLine()) {
            var fields = List.of(line.split("\t", -1));
            var directory = fields.get(1);
            if (!directory.isEmpty() && !directory.equals(patched.directory)) {
                patched.close();
                patched = new PatchedClasses(directory);
            }
            var loader = directory.isEmpty() ? ClassLoader.getSystemClassLoader() : patched;
            var log = new PrintStream(fields.getFirst(), StandardCharsets.UTF_8);
            int exitCode = run(loader, fields.get(2), fields.subList(3, fields.size()), log);
            // After an exception the log stays open for the stack trace.
            log.close();
            responses.println(exitCode);
        }
        System.exit(0);
    }

    private static int run(ClassLoader loader, String tool, List<String> arguments, PrintStream log)
            throws ReflectiveOperationException {
        System.setOut(log);
        System.setErr(log);
        Thread.currentThread().setContextClassLoader(loader);
        if (!tool.equals("sim"))
            return ToolProvider.findFirst(tool).orElseThrow().run(log, log, arguments.toArray(String[]::new));
        var command = loader.loadClass("io.trijet.simulation.SimCommand");
        var result = command.getMethod("run", List.class).invoke(null, arguments);
        log.print(command.getMethod("output").invoke(result));
        return (Integer) command.getMethod("exitCode").invoke(result);
    }

    /// Loads the project's classes anew, and prefers those in `directory`.
    private static final class PatchedClasses extends URLClassLoader {
        private final String directory;

        PatchedClasses(String directory) throws MalformedURLException {
            super(new URL[] {Path.of(directory).toUri().toURL()});
            this.directory = directory;
            for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1))
                addURL(Path.of(entry).toUri().toURL());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.trijet.")) return super.loadClass(name, resolve);
            var loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
