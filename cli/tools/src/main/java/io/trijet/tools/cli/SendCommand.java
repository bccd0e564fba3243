// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import io.trijet.tools.wire.OwnCredentials;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet send`: through the official client, one message after the other.
@Command(
        name = "send",
        header = "Send messages",
        description = "Sends messages through the official client. Exit code 0: all acknowledged, 1: not.")
public final class SendCommand implements Callable<Integer> {
    /// The client's own 3 seconds run from its first look for a route: on a busy machine a process that has just
    /// begun, above all one that loads TLS, needs them for itself.
    private static final int PATIENCE_MILLIS = 10_000;

    @Mixin
    private BrokerContext context = new BrokerContext();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "required, but with --file")
    private String topic = "";

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "sends again what 'trijet log messages' printed into it; stops at the first that is not taken")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--skip", paramLabel = "LINES", description = "begins so many lines later in it")
    private long skip;

    @Option(names = "--count", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int count = 1;

    @Option(names = "--body", paramLabel = "TEXT", description = "the text of every message (default: its number)")
    private Optional<String> body = Optional.empty();

    @Option(names = "--tags", paramLabel = "TAG", description = "for consumers to filter by")
    private String tags = "";

    @Option(names = "--keys", paramLabel = "KEYS", description = "for finding messages, separated by blanks")
    private String keys = "";

    /// Number of messages by outcome, and the id of the last one.
    record Sent(
            int sent,
            long acknowledged,
            long storedNotSafe,
            long failed,
            long unknown,
            @Nullable String lastMessageId,
            @Nullable String firstError) {
        String toText() {
            var text = "sent " + sent + ": acknowledged " + acknowledged + ", stored but not safe " + storedNotSafe
                    + ", failed " + failed + ", unknown " + unknown + "\n";
            if (lastMessageId != null) text += "last message id: " + lastMessageId + "\n";
            return firstError == null ? text : text + "first error: " + firstError + "\n";
        }
    }

    @Override
    public Integer call() throws Failure, InterruptedException {
        if (topic.isEmpty() == file.isEmpty())
            throw new Failure(ExitCode.USAGE, "nothing to send, or two things", "give either --topic or --file");
        var nameServers = preferablyReachable();
        var producer = new DefaultMQProducer("trijet-cli", OwnCredentials.hook());
        producer.setNamesrvAddr(nameServers);
        producer.setMqClientApiTimeout(PATIENCE_MILLIS);
        producer.setSendMsgTimeout(PATIENCE_MILLIS);
        try {
            producer.start();
            if (file.isPresent()) {
                var resent = new SavedMessages(file.get(), skip).sendAll(producer);
                context.output.print(resent, resent::toText);
                return resent.stopped().isEmpty() ? ExitCode.DONE : ExitCode.NO;
            }
            var sent = sendAll(producer);
            context.output.print(sent, sent::toText);
            return sent.acknowledged() == count ? ExitCode.DONE : ExitCode.NO;
        } catch (MQClientException e) {
            throw new Failure(
                    ExitCode.UNREACHABLE, "the client does not start: " + e.getMessage(), "check --namesrv", e);
        } finally {
            producer.shutdown();
        }
    }

    /// The client fails a message if the name server that it asks first is down. If all are, each message says so.
    private String preferablyReachable() throws Failure {
        var given = context.cluster().nameServers();
        var addresses = Connections.parseNameServers(given);
        try {
            return addresses.size() == 1 ? given : ConsumeCommand.reachable(addresses);
        } catch (Failure _) {
            return given;
        }
    }

    /// In one line, without the client's links to its questions and answers.
    static String reason(Exception thrown) {
        if (thrown instanceof MQBrokerException refused && refused.getErrorMessage() != null)
            return refused.getErrorMessage();
        if (thrown instanceof MQClientException failed && thrown.getCause() == null) return failed.getErrorMessage();
        var lines = String.valueOf(thrown.getMessage()).lines();
        return lines.findFirst().orElse("")
                + (thrown.getCause() instanceof Exception cause ? ": " + reason(cause) : "");
    }

    private Sent sendAll(DefaultMQProducer producer) throws InterruptedException {
        var counts = new EnumMap<AckStatus, Long>(AckStatus.class);
        String lastId = null;
        String firstError = null;
        for (int i = 0; i < count; i++) {
            var text = body.orElse("message " + i);
            var message = new Message(topic, tags, keys, text.getBytes(StandardCharsets.UTF_8));
            try {
                var result = producer.send(message);
                counts.merge(AckStatus.of(result.getSendStatus()), 1L, Long::sum);
                lastId = result.getOffsetMsgId();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) { // The client declares and throws anything.
                counts.merge(AckStatus.of(e), 1L, Long::sum);
                if (firstError == null) firstError = reason(e);
            }
        }
        return new Sent(
                count,
                counts.getOrDefault(AckStatus.ACKNOWLEDGED, 0L),
                counts.getOrDefault(AckStatus.STORED_NOT_SAFE, 0L),
                counts.getOrDefault(AckStatus.FAILED, 0L),
                counts.getOrDefault(AckStatus.UNKNOWN, 0L),
                lastId,
                firstError);
    }
}
