package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.terminal.CommandException;
import io.dure.schema.SchemaDecoder;
import io.dure.search.RecordData;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.text.PrintableText;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats a record as text from a template with the placeholders of kcat. Record data is unchanged
 * for a pipe or a file, and escaped for a terminal.
 */
final class ConsumeFormat {
  private static final Pattern TOKEN = Pattern.compile("(?s)%.?|\\\\[ntr\\\\]|[^%\\\\\n]+|.");

  private final List<Function<ConsumedRecord, byte[]>> parts = new ArrayList<>();
  private final boolean terminal;
  private final boolean payloads;
  private final boolean exact;
  private final byte[] nullText;
  private final byte[] tombstoneText;

  /**
   * Parses a template. A final line break is optional, because the caller appends one.
   *
   * @param nullAs the text for a null key or value, if the user has chosen one
   * @param payloads whether an envelope of Kafka Connect is replaced by its payload
   * @param exact whether keys and values are never decoded, and a final line break is kept
   */
  ConsumeFormat(
      String template, boolean terminal, Optional<String> nullAs, boolean payloads, boolean exact) {
    this.exact = exact;
    this.payloads = payloads;
    this.terminal = terminal;
    nullText = utf8(nullAs.orElse(terminal ? "<null>" : ""));
    tombstoneText = utf8(nullAs.orElse(terminal ? "<tombstone>" : ""));
    if (!template.contains("%")) {
      throw new CommandException(
          "--format expects a template such as '%p %o %k %v'; for JSON, use -o json");
    }
    Matcher tokens = TOKEN.matcher(template);
    while (tokens.find()) {
      boolean isFinalBreak =
          tokens.end() == template.length() && tokens.group().matches("\n|\\\\n");
      if (exact || !isFinalBreak) {
        parts.add(part(tokens.group()));
      }
    }
  }

  /** Returns the text of the record without the final line break, unless the format is exact. */
  byte[] format(ConsumedRecord record) {
    if (parts.size() == 1) {
      return parts.getFirst().apply(record);
    }
    var line = new ByteArrayOutputStream();
    parts.forEach(part -> line.writeBytes(part.apply(record)));
    return line.toByteArray();
  }

  private Function<ConsumedRecord, byte[]> part(String token) {
    return switch (token) {
      case "%k" -> record -> data(record.raw().key(), record.content().key(), nullText);
      case "%v", "%s" ->
          record -> data(record.raw().value(), record.content().value(), tombstoneText);
      case "%h" -> this::headers;
      case "%t" -> record -> shown(utf8(record.raw().topic()));
      case "%p" -> record -> utf8(record.raw().partition());
      case "%o" -> record -> utf8(record.raw().offset());
      case "%T" -> record -> utf8(record.raw().timestamp());
      case "%d" -> record -> utf8(Instant.ofEpochMilli(record.raw().timestamp()));
      case "%K" -> record -> utf8(length(record.raw().key()));
      case "%V", "%S" -> record -> utf8(length(record.raw().value()));
      default -> {
        byte[] literal = utf8(literal(token));
        yield _ -> literal;
      }
    };
  }

  private static String literal(String token) {
    if (token.startsWith("%") && !token.equals("%%")) {
      throw new CommandException(
          "--format has no placeholder "
              + token
              + "; use %t (topic), %p (partition), %o (offset), %k (key), %v (value), %h (headers),"
              + " %d (time), %T (epoch milliseconds), %K and %V (sizes), or %%");
    }
    return switch (token) {
      case "%%" -> "%";
      case "\\n" -> "\n";
      case "\\t" -> "\t";
      case "\\r" -> "\r";
      case "\\\\" -> "\\";
      default -> token;
    };
  }

  private byte[] data(byte @Nullable [] raw, RecordData data, byte[] ifNull) {
    byte[] text = data.text();
    if (raw == null || text == null) {
      return ifNull;
    }
    if (exact) {
      return shown(raw);
    }
    Optional<String> failure =
        data.schema() instanceof SchemaDecoder.Undecodable(int id, String reason)
            ? Optional.of(
                "cannot decode with schema %d: %s".formatted(id, PrintableText.escape(reason)))
            : data.typeError();
    if (failure.isPresent()) {
      // The data is included because a group commits the record once it is printed.
      return utf8(
          "<%s; Base64: %s>".formatted(failure.get(), Base64.getEncoder().encodeToString(raw)));
    }
    return shown(payloads ? data.payloadText().map(ConsumeFormat::utf8).orElse(text) : text);
  }

  private byte[] headers(ConsumedRecord record) {
    var text = new ByteArrayOutputStream();
    String separator = "";
    for (RecordHeader header : record.content().headers()) {
      text.writeBytes(utf8(separator + header.name()));
      byte[] value = exact ? header.value() : header.text();
      if (value != null) {
        text.write('=');
        text.writeBytes(value);
      }
      separator = ",";
    }
    return shown(text.toByteArray());
  }

  private byte[] shown(byte[] bytes) {
    return terminal ? utf8(PrintableText.escape(new String(bytes, UTF_8))) : bytes;
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? -1 : bytes.length;
  }

  private static byte[] utf8(Object value) {
    return value.toString().getBytes(UTF_8);
  }
}
