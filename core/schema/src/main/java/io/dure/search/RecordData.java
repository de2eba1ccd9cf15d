package io.dure.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaDecoder.Decoded;
import io.dure.schema.SchemaDecoder.Interpreted;
import io.dure.schema.SchemaDecoder.Mismatched;
import io.dure.schema.SchemaDecoder.Plain;
import io.dure.schema.SchemaDecoder.Undecodable;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.search.Verdict.Reason;
import io.dure.search.Verdict.Unexamined;
import io.dure.text.DataType;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A key or a value, with the text that is shown and searched for it. Not thread-safe. */
public final class RecordData {
  private static final Plain PLAIN = new Plain();

  /** Hexadecimal text needs four times the memory of the data. */
  private static final int MAX_TYPED_BYTES = 2 << 20;

  private final Optional<DataType> type;
  private final WorkLimit work;
  private SchemaDecoder.Result schema = PLAIN;
  private byte @Nullable [] text;
  private @Nullable Unexamined obstacle;
  private @Nullable JsonView json;

  /**
   * Decodes data as the given type, or otherwise with its known format or its schema ID.
   *
   * @param byFormat returns empty if no format is known
   */
  RecordData(
      RecordPart part,
      byte @Nullable [] stored,
      HeaderLookup headers,
      Optional<DataType> type,
      Function<byte[], Optional<SchemaDecoder.Result>> byFormat,
      SchemaDecoder decoder) {
    this.type = type;
    text = stored;
    if (stored != null && type.isEmpty()) {
      schema = byFormat.apply(stored).orElseGet(() -> decoder.decode(part, stored, headers));
      examine(stored);
    } else if (stored != null && type.get() != DataType.STRING) {
      format(stored, type.get());
    }
    work = new WorkLimit(text == null ? 0 : text.length);
  }

  private void format(byte[] data, DataType given) {
    if (data.length > MAX_TYPED_BYTES) {
      obstacle = new Unexamined(Reason.WRONG_TYPE, "a type applies to at most 2 MiB");
      return;
    }
    Optional<String> formatted = given.format(data);
    text = formatted.map(it -> it.getBytes(UTF_8)).orElse(data);
    if (formatted.isEmpty()) {
      obstacle = new Unexamined(Reason.WRONG_TYPE, data.length + " bytes are not of type " + given);
    }
  }

  private void examine(byte[] data) {
    switch (schema) {
      case Decoded decoded -> text = decoded.text().getBytes(UTF_8);
      case Interpreted interpreted -> text = interpreted.json().getBytes(UTF_8);
      case Mismatched(String reason) -> obstacle = new Unexamined(Reason.WRONG_TYPE, reason);
      case Undecodable(int id, String reason) ->
          obstacle = new Unexamined(Reason.UNDECODABLE, "schema " + id + ": " + reason);
      case Plain(boolean hasUnknownId) -> {
        if (hasUnknownId) {
          obstacle = new Unexamined(Reason.NO_REGISTRY, "");
        } else if (data.length <= 16 && Integer.bitCount(data.length) == 1 && !isText(data)) {
          // Numbers and UUIDs have these lengths.
          obstacle = new Unexamined(Reason.BINARY, "");
        }
      }
    }
  }

  private static boolean isText(byte[] data) {
    String text = new String(data, UTF_8);
    return text.indexOf(0) < 0 && text.indexOf(0xfffd) < 0;
  }

  public Optional<DataType> type() {
    return type;
  }

  public SchemaDecoder.Result schema() {
    return schema;
  }

  /** Returns whether {@link #text} comes from a schema, a format or a type other than string. */
  public boolean isDecoded() {
    return schema instanceof Decoded
        || schema instanceof Interpreted
        || (text != null && obstacle == null && type.orElse(DataType.STRING) != DataType.STRING);
  }

  /** Returns why the data is not of the given type or format. */
  public Optional<String> typeError() {
    return Optional.ofNullable(obstacle)
        .filter(it -> it.reason() == Reason.WRONG_TYPE)
        .map(Unexamined::detail);
  }

  /** Returns the decoded text as UTF-8, or otherwise the stored bytes. */
  public byte @Nullable [] text() {
    return text;
  }

  /** Returns the JSON text of the payload if the data is an envelope of Kafka Connect. */
  public Optional<String> payload() {
    return payloadView().map(JsonView::toString);
  }

  /** Like {@link #payload}, but a string is returned without its quotes and escape sequences. */
  public Optional<String> payloadText() {
    return payloadView().map(JsonView::text);
  }

  private Optional<JsonView> payloadView() {
    try {
      return text == null
          ? Optional.empty()
          : Optional.ofNullable(JsonView.of(text, new WorkLimit(text.length)).payload());
    } catch (UnexaminedException tooManyMembers) {
      return Optional.empty();
    }
  }

  /** Returns why {@link #text} is not what the producer meant, or null. */
  @Nullable Unexamined obstacle() {
    return obstacle;
  }

  /** Throws if there is an {@link #obstacle}. */
  void requireText() {
    if (obstacle != null) {
      throw new UnexaminedException(obstacle.reason(), obstacle.detail());
    }
  }

  WorkLimit work() {
    return work;
  }

  /** Returns the text as JSON, which it need not be. */
  JsonView json() {
    if (json == null) {
      json = JsonView.of(text == null ? new byte[0] : text, work);
    }
    if (!json.isObject()) {
      // An object is readable even if a header has its schema ID.
      requireText();
    }
    return json;
  }
}
