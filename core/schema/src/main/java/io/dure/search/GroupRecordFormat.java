package io.dure.search;

import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.text.GroupRecordText;
import java.util.Optional;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Decodes {@code __consumer_offsets} with the brokers' own codec. Thread-safe.
 *
 * <p>The types other than {@code offset} show the internal state of a coordinator, and may change
 * between releases.
 */
record GroupRecordFormat(GroupRecordText text) implements RecordFormat {
  static final String TOPIC = "__consumer_offsets";

  /** Without the broker's classes, the records are shown as they are stored. */
  static final RecordFormat INSTALLED =
      ServiceLoader.load(GroupRecordText.class, GroupRecordText.class.getClassLoader())
          .findFirst()
          .<RecordFormat>map(GroupRecordFormat::new)
          .orElse(NONE);

  /** The JSON text needs several times the memory of the data. */
  private static final int MAX_BYTES = 2 << 20;

  @Override
  public Optional<SchemaDecoder.Result> decode(
      RecordPart part, byte[] data, byte @Nullable [] key) {
    if (key == null) {
      return Optional.empty();
    }
    if (data.length > MAX_BYTES) {
      return Optional.of(new SchemaDecoder.Mismatched("the group record is larger than 2 MiB"));
    }
    return Optional.of(
        (part == RecordPart.KEY ? text.key(key) : text.value(key, data))
            .<SchemaDecoder.Result>map(json -> new SchemaDecoder.Interpreted("GROUP", json))
            .orElseGet(
                () -> new SchemaDecoder.Mismatched("the group record has an unknown format")));
  }
}
