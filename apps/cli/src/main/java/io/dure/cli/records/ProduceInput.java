package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.cli.terminal.InputLines;
import io.dure.schema.ExactJson;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.text.DataType;
import io.dure.text.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

  private static final int MAX_WARNINGS = 100;
  private static final long MAX_CHECKED_BYTES = 32 << 20;

  private final ProduceInputOptions options;
  private final Consumer<String> warnings;
  private final byte @Nullable [] key;
  private final Optional<byte[]> separator;
  private final List<Header> headers;
  private final ProduceCodec keys;
  private final ProduceCodec values;
  private final Set<String> warned = new HashSet<>();
  private boolean separatorWarningShown;

  /**
   * Fetches the schemas that the options name.
   *
   * @param registrySource called at most once, and only if a schema is needed
   * @throws IllegalArgumentException with a message for the user if the options cannot be applied
   */
  ProduceInput(
      ProduceInputOptions options,
      String topic,
      Supplier<SchemaDecoder> registrySource,
      Consumer<String> warnings) {
    this.options = options;
    this.warnings = warnings;
    Supplier<SchemaDecoder> once = Once.of(registrySource);
    Optional<String> encoded = Optional.of(topic).filter(_ -> !options.raw);
    keys =
        new ProduceCodec(
            RecordPart.KEY,
            options.keyType,
            options.keySchema,
            options.protos,
            encoded,
            once,
            this::warn);
    values =
        new ProduceCodec(
            RecordPart.VALUE,
            options.valueType,
            options.valueSchema,
            options.protos,
            encoded,
            once,
            this::warn);
    key = options.key.map(text -> text.getBytes(UTF_8)).map(keys::fromText).orElse(null);
    separator = options.separator.map(text -> text.replace("\\t", "\t").getBytes(UTF_8));
    headers = options.headers.stream().map(ProduceInput::header).toList();
  }

  private void warn(String text) {
    if (warned.size() < MAX_WARNINGS && warned.add(text)) {
      warnings.accept("warning: " + text);
    }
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
  void read(InputStream standardInput, Sink sink) throws IOException, InterruptedException {
    if (options.tombstone) {
      sink.accept(new ProduceRecord(key, null, headers));
    } else if (!options.messages.isEmpty()) {
      long number = 0;
      for (String message : options.messages) {
        byte[] bytes = message.getBytes(UTF_8);
        String location = "message " + ++number;
        if (!(options.isStructured()
            ? structured(new ByteArrayInputStream(bytes), location + ", line ", sink)
            : sink.accept(line(bytes, () -> location)))) {
          return;
        }
      }
    } else if (!options.files.isEmpty()) {
      for (Path file : options.files) {
        if (!file(file, sink)) {
          return;
        }
      }
    } else if (options.isStructured()) {
      structured(standardInput, "line ", sink);
    } else {
      lines(new InputLines(standardInput), sink);
    }
  }

  /** Returns whether the input is CSV that can be read twice, and is small enough for that. */
  boolean canBeChecked() {
    return options.format == ProduceInputOptions.Format.CSV
        && !options.files.isEmpty()
        && options.files.stream().allMatch(Files::isRegularFile)
        && options.files.stream().mapToLong(it -> it.toFile().length()).sum() <= MAX_CHECKED_BYTES;
  }

  private boolean file(Path file, Sink sink) throws IOException, InterruptedException {
    try (InputStream input = Files.newInputStream(file)) {
      if (options.isStructured()) {
        return structured(input, file + ", line ", sink);
      }
      byte[] value = input.readNBytes(InputLines.MAX_BYTES);
      if (input.read() >= 0) {
        throw new IOException(file + " is " + InputLines.TOO_LARGE);
      }
      return sink.accept(
          record(null, isEncodedText(value) ? asText(file, value) : value, file::toString));
    }
  }

  /** A file that begins with a zero byte already has a schema ID. */
  private boolean isEncodedText(byte[] content) {
    return values.converts() || (content.length > 0 && content[0] != 0 && values.encodes());
  }

  /** Returns the content as UTF-8, without the last line ending. */
  private static byte[] asText(Path file, byte[] content) throws IOException {
    String text = TextInput.decode(content);
    if (text.indexOf(TextInput.UNDECODABLE) >= 0) {
      throw new IOException(file + ": " + TextInput.NOT_UTF_8);
    }
    return text.replaceFirst("\n\\z", "").getBytes(UTF_8);
  }

  private void lines(InputLines lines, Sink sink) throws IOException, InterruptedException {
    long count = 0;
    for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
      long number = ++count;
      if (number == 1 && Set.of("[", "{").contains(new String(line.get(), UTF_8).strip())) {
        warn("each line is written as a record; for indented JSON, use --input values");
      }
      if (lines.hasInnerReturn()) {
        warn("a carriage return inside a line is written as part of its record");
      }
      // A blank line is no number and no JSON value.
      boolean skipped =
          values.encodes() && !options.emptyAsTombstone && new String(line.get(), UTF_8).isBlank();
      if (skipped) {
        warn("blank lines are not written");
      } else if (!sink.accept(line(line.get(), () -> "line " + number))) {
        return;
      }
    }
  }

  private ProduceRecord line(byte[] line, Supplier<String> location) throws IOException {
    if (separator.isEmpty()) {
      return record(null, line, location);
    }
    int at = indexOf(line, separator.get());
    if (at >= 0) {
      return record(
          Arrays.copyOf(line, at),
          Arrays.copyOfRange(line, at + separator.get().length, line.length),
          location);
    }
    if (key == null && !separatorWarningShown) {
      separatorWarningShown = true;
      warn(
          location.get()
              + " does not contain the key separator; such records are written without a key");
    }
    return record(null, line, location);
  }

  private ProduceRecord record(byte @Nullable [] ownKey, byte[] value, Supplier<String> location)
      throws IOException {
    try {
      return new ProduceRecord(
          ownKey == null ? keyOf(value) : keys.fromText(ownKey),
          options.emptyAsTombstone && value.length == 0 ? null : values.fromText(value),
          headers);
    } catch (IllegalArgumentException e) {
      throw new IOException(location.get() + ": " + e.getMessage(), e);
    }
  }

  private byte @Nullable [] keyOf(byte[] value) {
    if (options.keyField.isEmpty()) {
      return key;
    }
    String name = options.keyField.get();
    return keys.fromField(ExactJson.member(ExactJson.parse(new String(value, UTF_8)), name), name);
  }

  private boolean structured(InputStream input, String label, Sink sink)
      throws IOException, InterruptedException {
    return options.format == ProduceInputOptions.Format.CSV
        ? new ProduceCsv(options, keys, values, this::warn)
            .read(input, label, it -> sink.accept(withOptions(it)))
        : json(input, label, sink);
  }

  private boolean json(InputStream input, String label, Sink sink)
      throws IOException, InterruptedException {
    var reader = new ProduceJsonReader(input);
    var format = new ProduceJson(options, keys, values, this::warn);
    try {
      for (var json = reader.next(); json.isPresent(); json = reader.next()) {
        ProduceRecord record =
            options.format == ProduceInputOptions.Format.VALUES
                ? record(null, value(json.get()), () -> label + reader.line())
                : withOptions(format.parse(json.get()));
        if (!sink.accept(record)) {
          return false;
        }
      }
      return true;
    } catch (IllegalArgumentException e) {
      throw new IOException(label + reader.line() + ": " + e.getMessage(), e);
    }
  }

  /** A string keeps its quotes, so that the record is JSON, unless a type converts its content. */
  private byte[] value(JsonNode json) {
    boolean isQuoted = json.isTextual() && options.valueType == DataType.STRING;
    return isQuoted ? ExactJson.write(json).getBytes(UTF_8) : ExactJson.utf8(json);
  }

  private ProduceRecord withOptions(ProduceRecord parsed) {
    return new ProduceRecord(
        key == null ? parsed.key() : key,
        parsed.value(),
        headers.isEmpty()
            ? parsed.headers()
            : Stream.concat(parsed.headers().stream(), headers.stream()).toList(),
        parsed.partition(),
        parsed.timestampMs(),
        key == null ? parsed.origin() : null,
        parsed.line());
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
