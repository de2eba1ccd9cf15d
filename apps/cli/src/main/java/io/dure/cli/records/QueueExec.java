package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.schema.SchemaDecoder;
import io.dure.search.SearchedRecord.Decoding;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Runs a shell command for a record, and derives the acknowledgement from its exit status. Record
 * data reaches the command only through its standard input and its environment.
 *
 * <p>Standard input is the value, or the record in the format of {@code --format}, {@code --keys}
 * or {@code -o json}. The key is in the environment as text only if it is UTF-8 without a zero
 * byte.
 *
 * @param input returns the standard input of the command
 */
record QueueExec(
    String command,
    Decoding decoding,
    Function<ConsumedRecord, byte[]> input,
    Consumer<String> warnings)
    implements QueueTask {

  /** The exit status that rejects a record: EX_DATAERR of sysexits.h. */
  static final int REJECT_STATUS = 65;

  private static final int NOT_EXECUTABLE_STATUS = 126;
  private static final int NOT_FOUND_STATUS = 127;

  /** Linux limits an environment variable to 128 KiB. */
  static final int MAX_KEY_BYTES = 32 << 10;

  private static final Duration TERMINATE_TIMEOUT = Duration.ofSeconds(1);

  @Override
  public AcknowledgeType process(ConsumerRecord<byte[], byte[]> record)
      throws InterruptedException {
    ConsumedRecord decoded = ConsumedRecord.decode(record, decoding);
    if (decoded.content().value().schema()
        instanceof SchemaDecoder.Undecodable(int id, String reason)) {
      warnings.accept(
          "released %s: cannot decode it with schema %d: %s; --raw passes records unchanged"
              .formatted(QueueTask.position(record), id, reason));
      return AcknowledgeType.RELEASE;
    }
    Optional<String> typeError = decoded.content().value().typeError();
    if (typeError.isPresent()) {
      warnings.accept("released %s: %s".formatted(QueueTask.position(record), typeError.get()));
      return AcknowledgeType.RELEASE;
    }
    int status = run(record, input.apply(decoded));
    if (status == 0) {
      return AcknowledgeType.ACCEPT;
    }
    if (status == NOT_EXECUTABLE_STATUS || status == NOT_FOUND_STATUS) {
      // A mistyped command would otherwise use up the deliveries of every record in the queue.
      throw new CommandException(
          "the shell could not run the command (exit status %d); %s was released. Correct --exec."
              .formatted(status, QueueTask.position(record)));
    }
    boolean rejects = status == REJECT_STATUS;
    warnings.accept(
        "%s %s: the command exited with status %d at delivery %d"
            .formatted(
                rejects ? "rejected" : "released",
                QueueTask.position(record),
                status,
                deliveryCount(record)));
    return rejects ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE;
  }

  @Override
  public Duration grace() {
    return Duration.ofSeconds(25);
  }

  private int run(ConsumerRecord<byte[], byte[]> record, byte[] bytes) throws InterruptedException {
    var builder =
        new ProcessBuilder("/bin/sh", "-c", command)
            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    describe(record, builder.environment());
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new CommandException(
          "cannot run the command: %s; %s was released"
              .formatted(FailureText.message(e), QueueTask.position(record)));
    }
    // The write blocks if the command does not read its input.
    Thread.ofPlatform().daemon().name("queue-input").start(() -> write(process, bytes));
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      terminate(process);
      throw e;
    }
  }

  private static void write(Process process, byte[] bytes) {
    try (var stream = process.getOutputStream()) {
      stream.write(bytes);
    } catch (IOException closed) {
      // The command does not need its input. Its exit status decides.
    }
  }

  private static void terminate(Process process) throws InterruptedException {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(ProcessHandle::destroy);
    process.waitFor(TERMINATE_TIMEOUT);
    all.forEach(ProcessHandle::destroyForcibly);
  }

  private static void describe(
      ConsumerRecord<byte[], byte[]> record, Map<String, String> environment) {
    byte[] key = record.key();
    byte[] value = record.value();
    environment.put("DURE_TOPIC", record.topic());
    environment.put("DURE_PARTITION", String.valueOf(record.partition()));
    environment.put("DURE_OFFSET", String.valueOf(record.offset()));
    environment.put("DURE_DELIVERY_COUNT", String.valueOf(deliveryCount(record)));
    environment.put("DURE_KEY_SIZE", String.valueOf(key == null ? -1 : key.length));
    environment.put("DURE_VALUE_SIZE", String.valueOf(value == null ? -1 : value.length));
    environment.remove("DURE_KEY");
    environment.remove("DURE_KEY_BASE64");
    if (key != null && key.length <= MAX_KEY_BYTES) {
      environment.put("DURE_KEY_BASE64", Base64.getEncoder().encodeToString(key));
      String text = new String(key, UTF_8);
      if (text.indexOf('\0') < 0 && Arrays.equals(text.getBytes(UTF_8), key)) {
        environment.put("DURE_KEY", text);
      }
    }
  }

  private static int deliveryCount(ConsumerRecord<?, ?> record) {
    return record.deliveryCount().map(Short::intValue).orElse(1);
  }
}
