package io.dure.rpc;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;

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

  private static final int MAX_REFERENCES = 100;
  private static final int MAX_REFERENCE_CHARS = 4 << 20;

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

  /**
   * Returns the texts of the direct and indirect references by name, each after its own references.
   *
   * @throws IllegalArgumentException with a message for the user if there are too many
   */
  public SequencedMap<String, String> referencedTexts(Function<Reference, RegistrySchema> lookup) {
    var texts = new LinkedHashMap<String, String>();
    addReferences(lookup, new HashSet<>(), texts);
    return texts;
  }

  private void addReferences(
      Function<Reference, RegistrySchema> lookup, Set<String> seen, Map<String, String> texts) {
    for (Reference it : references) {
      // An Avro schema may define several of the referenced names, but can be parsed only once.
      if (!seen.add(type.equals("AVRO") ? it.version() + " " + it.subject() : it.name())) {
        continue;
      }
      if (seen.size() > MAX_REFERENCES
          || texts.values().stream().mapToLong(String::length).sum() > MAX_REFERENCE_CHARS) {
        throw new IllegalArgumentException("the schema has over 100 references or 4 MiB of them");
      }
      RegistrySchema referenced = lookup.apply(it);
      referenced.addReferences(lookup, seen, texts);
      texts.putIfAbsent(it.name(), referenced.text());
    }
  }
}
