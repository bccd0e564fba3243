// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.MessagePage;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet message body`: the whole body of one message, as its producer sent it.
@Command(
        name = "body",
        description = "Prints the whole body of a message, with JSON indented, or saves its bytes to a file.")
final class BodyCommand implements Callable<Integer> {
    /// The maximum size of a decompressed body. Clients compress messages of at most 4 MiB.
    private static final int MAX_BYTES = 64 << 20;

    @Mixin
    private final CommandContext context = new CommandContext();

    @Parameters(index = "0", paramLabel = "ID", description = "the id that 'message find' and 'message dead' show")
    private String id = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "the message is a dead letter of this group; permissions on the group are sufficient")
    private Optional<String> group = Optional.empty();

    @Option(names = "--save", paramLabel = "FILE", description = "write the body to this file, which must not exist")
    private Optional<Path> file = Optional.empty();

    @Override
    public Integer call() throws Failure, InterruptedException {
        var query = new HashMap<>(Map.of("id", id));
        group.ifPresent(name -> query.put("consumer", name));
        var stored = ConsoleClient.get(context, "body", query, MessagePage.StoredBody.class);
        var bytes = unpacked(stored);
        if (file.isPresent()) return save(bytes, file.get());
        var text = context.output.isJson() ? "" : text(bytes);
        context.output.print(
                new MessagePage.StoredBody(Base64.getEncoder().encodeToString(bytes), Optional.empty()),
                () -> text + "\n");
        return ExitCode.DONE;
    }

    private static byte[] unpacked(MessagePage.StoredBody stored) throws Failure {
        var bytes = Base64.getDecoder().decode(stored.base64());
        if (stored.compression().isEmpty()) return bytes;
        try {
            return CompressedBodies.whole(stored.compression().get(), bytes, MAX_BYTES);
        } catch (IOException e) {
            throw new Failure(ExitCode.NO, "the body cannot be decompressed: " + e.getMessage(), "", e);
        }
    }

    private int save(byte[] bytes, Path to) throws Failure {
        try {
            writeNew(bytes, to);
        } catch (FileAlreadyExistsException e) {
            throw new Failure(ExitCode.REJECTED, to + " exists", "choose another file", e);
        } catch (IOException e) {
            throw new Failure(ExitCode.USAGE, to + " cannot be written: " + e, "choose another file", e);
        }
        return context.done(
                Map.of("saved", to.toString(), "bytes", bytes.length), bytes.length + " bytes saved to " + to);
    }

    /// Writes a new file. Deletes it if the write fails, so that a partial body is not mistaken for a complete one.
    private static void writeNew(byte[] bytes, Path to) throws IOException {
        var created = Files.newOutputStream(to, StandardOpenOption.CREATE_NEW);
        try (created) {
            created.write(bytes);
        } catch (IOException e) {
            Files.deleteIfExists(to);
            throw e;
        }
    }

    private String text(byte[] bytes) throws Failure {
        try {
            return JsonLayout.indented(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException e) {
            throw new Failure(
                    ExitCode.USAGE, "the body of " + id + " is not text", "write it to a file with --save FILE", e);
        }
    }
}
