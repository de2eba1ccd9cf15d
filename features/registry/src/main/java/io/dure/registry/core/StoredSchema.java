package io.dure.registry.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.rpc.RegistrySchema;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An ID with its content. The versions that use the ID share one instance. */
final class StoredSchema {
  private static final int BASE_BYTES = 320;
  private static final int REFERENCE_BYTES = 130;

  final int id;
  final RegistrySchema content;

  /** The {@link #digestOf} the content. */
  final UUID digest;

  /** The digest, unless the record has stored another value. */
  final UUID guid;

  /** Caches {@link Parser#fingerprint}. Only the {@link Planner}, which runs alone, uses it. */
  @Nullable String fingerprint;

  StoredSchema(int id, RegistrySchema content, Optional<UUID> guid) {
    this.id = id;
    this.content = content;
    this.digest = digestOf(content);
    this.guid = guid.orElse(digest);
  }

  /** Returns the GUID as Confluent computes it for content without metadata and rules. */
  static UUID digestOf(RegistrySchema content) {
    MessageDigest md5 = algorithm("MD5");
    md5.update(content.text().getBytes(UTF_8));
    for (RegistrySchema.Reference reference : content.references()) {
      md5.update(reference.name().getBytes(UTF_8));
      md5.update(reference.subject().getBytes(UTF_8));
      md5.update(ByteBuffer.allocate(Integer.BYTES).putInt(reference.version()).array());
    }
    content.metadata().ifPresent(it -> md5.update(it.getBytes(UTF_8)));
    content.ruleSet().ifPresent(it -> md5.update(it.getBytes(UTF_8)));
    ByteBuffer bytes = ByteBuffer.wrap(md5.digest());
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  static MessageDigest algorithm(String name) {
    try {
      return MessageDigest.getInstance(name);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + name, e);
    }
  }

  /** Returns an estimate of the heap that content occupies. */
  static long heapBytes(RegistrySchema content) {
    long bytes = BASE_BYTES + heapBytes(content.text());
    bytes += heapBytes(content.metadata().orElse("")) + heapBytes(content.ruleSet().orElse(""));
    for (RegistrySchema.Reference reference : content.references()) {
      bytes += REFERENCE_BYTES + heapBytes(reference.name()) + heapBytes(reference.subject());
    }
    return bytes;
  }

  static long heapBytes(String text) {
    return text.getBytes(UTF_8).length == text.length() ? text.length() : 2L * text.length();
  }
}
