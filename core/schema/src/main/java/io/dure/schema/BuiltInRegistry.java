package io.dure.schema;

import java.util.Optional;
import java.util.SequencedMap;

/** The schemas of the cluster's own registry, as one user sees them. All methods block. */
public interface BuiltInRegistry {
  /** The result of a lookup. */
  sealed interface Lookup {}

  /**
   * @param references the direct and indirect references by name, each after its own references
   */
  record Found(int id, String format, String text, SequencedMap<String, String> references)
      implements Lookup {}

  /**
   * @param affectsAll whether the registry has no other schema either
   */
  record Missing(boolean affectsAll) implements Lookup {}

  /** The user may not read the schema. */
  record Denied() implements Lookup {}

  /**
   * @param reason a message for the user
   * @param affectsAll whether lookups of other schemas would fail too
   */
  record Failed(String reason, boolean affectsAll) implements Lookup {}

  Lookup schema(SchemaId id);

  /** Returns the ID of a subject's latest version. Failures are unchecked exceptions. */
  Optional<Integer> latest(String subject);

  /** Returns the versions of a subject. Failures are unchecked exceptions. */
  SubjectVersions versions(String subject);
}
