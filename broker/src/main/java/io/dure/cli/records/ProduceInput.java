package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.terminal.InputLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Reads the records of {@code dure produce} from options, files or standard input. */
final class ProduceInput {
  /** The receiver of the records. */
  interface Sink {
    /** Accepts a record, and returns false to stop reading. */
    boolean accept(ProduceRecord record) throws InterruptedException;
  }

  private final ProduceInputOptions options;
  private final Sink sink;
  private final Consumer<String> warnings;
  private final byte @Nullable [] key;
  private final Optional<byte[]> separator;
  private final List<Header> headers;
  private boolean separatorWarningShown;

  ProduceInput(ProduceInputOptions options, Sink sink, Consumer<String> warnings) {
    this.options = options;
    this.sink = sink;
    this.warnings = warnings;
    key = options.key.map(text -> text.getBytes(UTF_8)).orElse(null);
    separator = options.separator.map(text -> text.replace("\\t", "\t").getBytes(UTF_8));
    headers = options.headers.stream().map(ProduceInput::header).toList();
  }

  private static Header header(String text) {
    String[] parts = text.split("=", 2);
    return new ProduceRecord.NamedValue(
        parts[0], parts.length == 1 ? null : parts[1].getBytes(UTF_8));
  }

  /**
   * Passes all records to the sink.
   *
   * @throws IOException with a message for the user if the input is unreadable or malformed
   */
  void read(InputStream standardInput) throws IOException, InterruptedException {
    if (options.tombstone) {
      emit(key, null);
    } else if (!options.messages.isEmpty()) {
      long number = 0;
      for (String message : options.messages) {
        if (!line(message.getBytes(UTF_8), "message ", ++number)) {
          return;
        }
      }
    } else if (options.files.isEmpty()) {
      lines(standardInput, "line ");
    } else {
      for (Path file : options.files) {
        if (!file(file)) {
          return;
        }
      }
    }
  }

  private boolean file(Path file) throws IOException, InterruptedException {
    try (InputStream input = Files.newInputStream(file)) {
      if (options.isJson()) {
        return lines(input, file + ", line ");
      }
      byte[] value = input.readNBytes(InputLines.MAX_LINE_BYTES);
      if (input.read() >= 0) {
        throw new IOException(file + " is too large for one record");
      }
      return emit(key, value);
    }
  }

  private boolean lines(InputStream input, String label) throws IOException, InterruptedException {
    var lines = new InputLines(input);
    long number = 0;
    for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
      if (!line(line.get(), label, ++number)) {
        return false;
      }
    }
    return true;
  }

  private boolean line(byte[] line, String label, long number)
      throws IOException, InterruptedException {
    if (options.isJson()) {
      return line.length == 0 || json(line, label + number);
    }
    if (separator.isEmpty()) {
      return emit(key, line);
    }
    int at = indexOf(line, separator.get());
    if (at >= 0) {
      return emit(
          Arrays.copyOf(line, at),
          Arrays.copyOfRange(line, at + separator.get().length, line.length));
    }
    if (key == null && !separatorWarningShown) {
      separatorWarningShown = true;
      warnings.accept(
          "warning: %s%d does not contain the key separator; such records are written without a key"
              .formatted(label, number));
    }
    return emit(key, line);
  }

  private boolean json(byte[] line, String location) throws IOException, InterruptedException {
    ProduceRecord parsed;
    try {
      parsed = ProduceJson.parse(line, options.keepPartitions, options.keepTimestamps);
    } catch (IllegalArgumentException e) {
      throw new IOException(location + ": " + e.getMessage(), e);
    }
    return sink.accept(
        new ProduceRecord(
            key == null ? parsed.key() : key,
            valueOrTombstone(parsed.value()),
            Stream.concat(parsed.headers().stream(), headers.stream()).toList(),
            parsed.partition(),
            parsed.timestampMs()));
  }

  private boolean emit(byte @Nullable [] recordKey, byte @Nullable [] value)
      throws InterruptedException {
    return sink.accept(new ProduceRecord(recordKey, valueOrTombstone(value), headers, null, null));
  }

  private byte @Nullable [] valueOrTombstone(byte @Nullable [] value) {
    return options.emptyAsTombstone && value != null && value.length == 0 ? null : value;
  }

  private static int indexOf(byte[] line, byte[] wanted) {
    for (int at = 0; at + wanted.length <= line.length; at++) {
      if (Arrays.equals(line, at, at + wanted.length, wanted, 0, wanted.length)) {
        return at;
      }
    }
    return -1;
  }
}
