package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.text.TextInput;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Gives the keys or the values that Dure's tools write the schema of their topic, so that the
 * topic's consumers can read them. All methods throw {@link IllegalArgumentException} with a
 * message for the user, and may block while they fetch a schema.
 */
public final class TopicEncoder {
  /** The topic's schema cannot be read, so the data may well be valid. */
  public static final class Unavailable extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private Unavailable(IllegalArgumentException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final RecordPart part;
  private final String subject;
  private final Predicate<SchemaId> isOfSubject;
  private final SchemaEncoder latest;
  private final SchemaDecoder decoder;
  private final long maxHeapBytes;

  private TopicEncoder(
      RegistryDecoder registry,
      RecordPart part,
      String subject,
      RegistryDecoder.Subject found,
      long maxHeapBytes) {
    this.part = part;
    this.subject = subject;
    this.isOfSubject = found.has();
    this.latest =
        SchemaEncoder.named(registry, part, "id:" + found.latestId()).within(maxHeapBytes);
    this.decoder = registry;
    this.maxHeapBytes = maxHeapBytes;
  }

  /** Returns empty if the topic has no subject for this part. */
  public static Optional<TopicEncoder> of(
      SchemaDecoder decoder, String topic, RecordPart part, long maxHeapBytes) {
    if (!(decoder instanceof RegistryDecoder registry)) {
      return Optional.empty();
    }
    String subject = SubjectVersions.subjectOf(topic, part);
    try {
      return SchemaEncoder.attempt(
              "cannot find out whether the subject " + subject + " exists",
              () -> registry.subject(subject))
          .map(it -> new TopicEncoder(registry, part, subject, it, maxHeapBytes));
    } catch (IllegalArgumentException e) {
      throw new Unavailable(e);
    }
  }

  /** Like the other method, for a process that does nothing else. */
  public static Optional<TopicEncoder> of(SchemaDecoder decoder, String topic, RecordPart part) {
    return of(decoder, topic, part, SchemaEncoder.ALL_HEAP_BYTES);
  }

  /** Returns the encoder with the subject's latest version. */
  public SchemaEncoder latest() {
    return latest;
  }

  /**
   * Encodes JSON text. Data that has a version of the subject stays as it is. Data with another
   * schema is rejected, because its fields could have other meanings in this one.
   */
  public byte[] encode(byte[] data, HeaderLookup headers) {
    Optional<SchemaId> id = SchemaId.of(part, data, headers);
    if (id.isPresent()) {
      if (!isOfSubject.test(id.get())) {
        throw new IllegalArgumentException(
            "the %s has the schema %s, which is not a version of %s; register it there, or write the decoded JSON"
                .formatted(part.label, id.get().text(), subject));
      }
      if (decoder.decode(part, data, headers, maxHeapBytes)
          instanceof SchemaDecoder.Undecodable failed) {
        throw new IllegalArgumentException(
            "the %s does not match its schema: %s".formatted(part.label, failed.reason()));
      }
      return data;
    }
    if (!TextInput.isUtf8(data, 0, data.length)) {
      throw new IllegalArgumentException(
          "the %s is not UTF-8, so it cannot be encoded with the schema of %s"
              .formatted(part.label, subject));
    }
    return latest.encode(new String(data, UTF_8));
  }
}
