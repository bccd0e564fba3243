// SPDX-License-Identifier: Apache-2.0
import java.util.TreeSet;
import picocli.CommandLine;

/// `Commands.java MAIN`, on the class path of a program: prints a line for each of its commands, with the name, the
/// summary and the long options between tabs. For the completion of the package, and the test of `commands`.
public final class Commands {
    private Commands() {}

    public static void main(String[] arguments) throws ClassNotFoundException {
        new CommandLine(Class.forName(arguments[0])).getSubcommands().forEach((name, line) -> {
            var command = line.getCommandSpec();
            var options = new TreeSet<String>();
            for (var option : command.options())
                for (var word : option.names()) if (word.startsWith("--") && !option.hidden()) options.add(word);
            var summary = String.join(" ", command.usageMessage().header());
            System.out.println(name + "\t" + summary + "\t" + String.join(" ", options));
        });
    }
}
