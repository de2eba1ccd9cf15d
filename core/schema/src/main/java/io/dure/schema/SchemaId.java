package io.dure.schema;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The schema ID that a key or a value carries. Finding it needs no registry.
 *
 * @param number positive, or 0 if there is a GUID
 * @param prefixBytes the number of bytes before the data; 0 if the ID is in a header
 */
public record SchemaId(Kind kind, int number, int prefixBytes, Optional<UUID> guid) {
  /** The length of the byte 1 and a GUID, with which the value of Confluent's header starts. */
  static final int GUID_PREFIX = 1 + 2 * Long.BYTES;

  /** The IDs of registries begin below this one, whereas most binary data resembles a higher. */
  private static final int MAX_LIKELY = 1 << 27;

  /** The length of a zero byte and an ID of four bytes. */
  static final int SHORT_PREFIX = 1 + Integer.BYTES;

  /** The length of a zero byte and an ID of eight bytes. */
  static final int LONG_PREFIX = 1 + Long.BYTES;

  SchemaId(Kind kind, int number, int prefixBytes) {
    this(kind, number, prefixBytes, Optional.empty());
  }

  /** The sequence that an ID belongs to. Apicurio numbers contents and versions separately. */
  public enum Kind {
    /** The ID in Confluent's API, which is Apicurio's content ID. */
    CONTENT,
    /** Apicurio's ID of one version of an artifact. */
    GLOBAL
  }

  /** The part of a record that is decoded or encoded. */
  public enum RecordPart {
    KEY("key"),
    VALUE("value");

    /** The name in JSON fields, options and messages. */
    public final String label;

    final String guidHeader;
    final String globalIdHeader;
    final String contentIdHeader;

    RecordPart(String label) {
      this.label = label;
      guidHeader = "__" + label + "_schema_id";
      globalIdHeader = header("globalId");
      contentIdHeader = header("contentId");
    }

    /** Returns whether a header is one of those in which serializers describe this part. */
    public boolean isDescribedBy(String headerName) {
      return headerName.startsWith(header("")) || headerName.equals(guidHeader);
    }

    /** Returns the name of one of Apicurio's headers. */
    String header(String suffix) {
      return "apicurio." + label + "." + suffix;
    }
  }

  /** The headers of a record. */
  @FunctionalInterface
  public interface HeaderLookup {
    HeaderLookup NONE = _ -> null;

    /** Returns the value of the last header with this name, or null. */
    byte @Nullable [] last(String name);
  }

  public static Optional<SchemaId> of(
      RecordPart part, byte @Nullable [] data, HeaderLookup headers) {
    return data == null ? Optional.empty() : of(part, ByteBuffer.wrap(data), headers);
  }

  /** Finds the ID in the headers, or after a zero byte at the buffer's position. */
  public static Optional<SchemaId> of(RecordPart part, ByteBuffer data, HeaderLookup headers) {
    Optional<SchemaId> inHeader =
        guid(headers.last(part.guidHeader))
            .or(() -> inHeader(Kind.GLOBAL, headers.last(part.globalIdHeader)))
            .or(() -> inHeader(Kind.CONTENT, headers.last(part.contentIdHeader)));
    int at = data.position();
    if (inHeader.isPresent()
        || data.remaining() < SHORT_PREFIX
        || data.get(at) != 0
        || isUtf16(data, at)) {
      return inHeader;
    }
    return data.getInt(at + 1) == 0 && data.remaining() >= LONG_PREFIX
        ? valid(Kind.GLOBAL, data.getLong(at + 1), LONG_PREFIX)
        : valid(Kind.CONTENT, data.getInt(at + 1), SHORT_PREFIX);
  }

  /** Big-endian UTF-16 also starts with a zero byte. As an ID, it would exceed 150 million. */
  private static boolean isUtf16(ByteBuffer data, int at) {
    return data.get(at + 1) >= '\t' && data.get(at + 2) == 0 && data.get(at + 4) == 0;
  }

  /** Returns the GUID or the number, for a message. */
  public String text() {
    return guid.map(UUID::toString).orElseGet(() -> String.valueOf(number));
  }

  /** Returns whether data of this length is just as likely a 64-bit number without a schema. */
  public boolean mayBeNumber(int dataBytes) {
    return prefixBytes == SHORT_PREFIX && dataBytes == Long.BYTES;
  }

  /** Returns whether data of this length probably only resembles data with a schema ID. */
  boolean isDoubtful(int dataBytes) {
    return mayBeNumber(dataBytes) || number > MAX_LIKELY;
  }

  /** Returns whether the ID is in one of Confluent's wire formats, and not in Apicurio's. */
  public boolean isConfluent() {
    return guid.isPresent() || prefixBytes == SHORT_PREFIX;
  }

  private static Optional<SchemaId> guid(byte @Nullable [] value) {
    if (value == null || value.length < GUID_PREFIX || value[0] != 1) {
      return Optional.empty();
    }
    var bytes = ByteBuffer.wrap(value, 1, GUID_PREFIX - 1);
    var guid = new UUID(bytes.getLong(), bytes.getLong());
    return Optional.of(new SchemaId(Kind.CONTENT, 0, 0, Optional.of(guid)));
  }

  private static Optional<SchemaId> inHeader(Kind kind, byte @Nullable [] value) {
    return value == null || value.length != Long.BYTES
        ? Optional.empty()
        : valid(kind, ByteBuffer.wrap(value).getLong(), 0);
  }

  private static Optional<SchemaId> valid(Kind kind, long number, int prefixBytes) {
    return number > 0 && number <= Integer.MAX_VALUE
        ? Optional.of(new SchemaId(kind, (int) number, prefixBytes))
        : Optional.empty();
  }
}
