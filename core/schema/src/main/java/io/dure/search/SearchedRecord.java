package io.dure.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.text.DataType;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A record as a search sees it. */
public record SearchedRecord(
    int partition,
    long offset,
    long timestampMs,
    RecordData key,
    RecordData value,
    List<RecordHeader> headers) {

  /** A header of a record. */
  public record RecordHeader(String name, byte @Nullable [] value) {
    /**
     * Returns the value as a decimal number if it has 4 or 8 bytes and starts with a zero byte, as
     * the partitions, offsets and times in Spring's dead letters do. Otherwise returns the value.
     */
    public byte @Nullable [] text() {
      if (value == null || value.length == 0 || value[0] != 0) {
        return value;
      }
      DataType type = value.length == Integer.BYTES ? DataType.INT : DataType.LONG;
      return type.format(value).map(number -> number.getBytes(UTF_8)).orElse(value);
    }
  }

  /**
   * How keys and values are decoded. A type takes precedence over the format, and that over the
   * registry.
   */
  public record Decoding(
      SchemaDecoder decoder,
      Optional<DataType> keyType,
      Optional<DataType> valueType,
      RecordFormat format) {
    public static final Decoding NONE =
        new Decoding(SchemaDecoder.NONE, Optional.empty(), Optional.empty());

    public Decoding(
        SchemaDecoder decoder, Optional<DataType> keyType, Optional<DataType> valueType) {
      this(decoder, keyType, valueType, RecordFormat.NONE);
    }

    /** Selects the topic's decoder, and the format of an internal topic unless a format is set. */
    public Decoding forTopic(String topic) {
      boolean hasGroups = topic.equals(GroupRecordFormat.TOPIC) && format.equals(RecordFormat.NONE);
      return new Decoding(
          decoder.forTopic(topic),
          keyType,
          valueType,
          hasGroups ? GroupRecordFormat.INSTALLED : format);
    }

    /** Decodes a record. Blocks while the decoder fetches a schema. */
    public SearchedRecord decode(
        int partition,
        long offset,
        long timestampMs,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers) {
      HeaderLookup lookup = lookup(headers);
      return new SearchedRecord(
          partition,
          offset,
          timestampMs,
          new RecordData(
              RecordPart.KEY,
              key,
              lookup,
              keyType,
              it -> format.decode(RecordPart.KEY, it, key),
              decoder),
          new RecordData(
              RecordPart.VALUE,
              value,
              lookup,
              valueType,
              it -> format.decode(RecordPart.VALUE, it, key),
              decoder),
          headers);
    }
  }

  public static HeaderLookup lookup(List<RecordHeader> headers) {
    return name -> {
      for (int i = headers.size() - 1; i >= 0; i--) {
        if (headers.get(i).name().equals(name)) {
          return headers.get(i).value();
        }
      }
      return null;
    };
  }
}
