package io.dure.schema;

import io.dure.schema.SchemaId.RecordPart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The IDs of a subject's versions that are not deleted.
 *
 * @param latestId 0 if the subject has no version
 */
public record SubjectVersions(
    Map<Integer, UUID> guidsById, Map<UUID, Integer> idsByGuid, int latestId) {
  public static final SubjectVersions NONE = of(List.of());

  public record Version(int id, UUID guid) {}

  /**
   * @param versions the oldest first
   */
  public static SubjectVersions of(List<Version> versions) {
    Map<Integer, UUID> guids = new HashMap<>();
    Map<UUID, Integer> ids = new HashMap<>();
    for (Version version : versions) {
      guids.put(version.id(), version.guid());
      ids.put(version.guid(), version.id());
    }
    return new SubjectVersions(guids, ids, versions.isEmpty() ? 0 : versions.getLast().id());
  }

  /** Returns the name under which serializers register the keys or the values of a topic. */
  public static String subjectOf(String topic, RecordPart part) {
    return topic + "-" + part.label;
  }

  public boolean exists() {
    return latestId != 0;
  }

  /** Returns the version that a record names, if the subject has it. */
  public Optional<Version> find(SchemaId id) {
    if (id.guid().isPresent()) {
      return Optional.ofNullable(idsByGuid.get(id.guid().get()))
          .map(it -> new Version(it, id.guid().get()));
    }
    return id.isConfluent() ? find(id.number()) : Optional.empty();
  }

  public Optional<Version> find(int id) {
    return Optional.ofNullable(guidsById.get(id)).map(it -> new Version(id, it));
  }
}
