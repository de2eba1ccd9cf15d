package io.dure.rpc;

import java.util.List;
import java.util.Optional;

/**
 * The content of a schema in the registry. Equal content has one ID in all subjects.
 *
 * @param type one of {@link #TYPES}, unless a client or another registry has named another
 * @param text for Protobuf, either the source text or a descriptor in Base64
 * @param metadata a JSON object, which the registry stores but does not interpret; if it is absent
 *     from a registration, it is inherited from the previous version, like {@code ruleSet}
 */
public record RegistrySchema(
    String type,
    String text,
    List<Reference> references,
    Optional<String> metadata,
    Optional<String> ruleSet) {
  public static final List<String> TYPES = List.of("JSON", "PROTOBUF", "AVRO");

  /** The size limit of a schema, with its references, metadata and rules, in UTF-8. */
  public static final int MAX_BYTES = 1 << 20;

  public RegistrySchema(String type, String text, List<Reference> references) {
    this(type, text, references, Optional.empty(), Optional.empty());
  }

  public RegistrySchema withText(String newText) {
    return new RegistrySchema(type, newText, references, metadata, ruleSet);
  }

  /**
   * @param name an Avro type, a Protobuf import or the target of a {@code $ref}
   * @param version in a request, it may be {@link RegistryRequest#LATEST}
   */
  public record Reference(String name, String subject, int version) {}
}
