package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.rpc.RegistryResponse.SubjectVersion;
import java.util.Optional;

/**
 * What a {@link RegistryRequest.ReadRegistry} reads. Each record names its {@link
 * RegistryResponse}. In all of them, {@code deleted} includes soft-deleted versions, {@code
 * serialized} returns Protobuf schemas as descriptors in Base64, and a version may be {@link
 * RegistryRequest#LATEST}.
 */
public sealed interface RegistryQuery {
  /**
   * Returns a {@code Page} of the versions that the client may describe, ordered by subject and
   * version. The subjects are those of {@code latestOnly} with {@link Detail#NONE}.
   *
   * @param after the {@code next} of the previous page
   */
  @Id(1)
  record ListSchemas(
      String subjectPrefix,
      boolean latestOnly,
      boolean deleted,
      Detail detail,
      Optional<SubjectVersion> after)
      implements RegistryQuery {
    /** Returns a query whose first entries are the live versions of a subject, without texts. */
    public static ListSchemas versionsOf(String subject) {
      return new ListSchemas(subject, false, false, Detail.NONE, Optional.empty());
    }

    public ListSchemas after(SubjectVersion position) {
      return new ListSchemas(subjectPrefix, latestOnly, deleted, detail, Optional.of(position));
    }
  }

  /** How much of each schema a list has. */
  enum Detail {
    /** Only the type. */
    NONE,
    TEXT,
    SERIALIZED
  }

  /** Returns {@code Numbers}. */
  @Id(2)
  record ListVersions(String subject, boolean deleted) implements RegistryQuery {}

  /** Returns an {@code Entry}. */
  @Id(3)
  record GetVersion(String subject, int version, boolean deleted, boolean serialized)
      implements RegistryQuery {}

  /** Returns the IDs of the live schemas that refer to a version, as {@code Numbers}. */
  @Id(4)
  record ListReferrers(String subject, int version) implements RegistryQuery {}

  /**
   * Returns an {@code Entry}, also for a soft-deleted schema.
   *
   * @param subject the subject whose version is returned, if it uses the ID
   */
  @Id(5)
  record GetById(int id, Optional<String> subject, boolean serialized) implements RegistryQuery {}

  /** Like {@link GetById}. */
  @Id(6)
  record GetByGuid(String guid, boolean serialized) implements RegistryQuery {}

  /** Returns the versions with an ID that the client may describe, as {@code Uses}. */
  @Id(7)
  record ListUses(int id, boolean deleted) implements RegistryQuery {}

  /** Returns the {@code Entry} of the subject that equals a schema. */
  @Id(8)
  record FindSchema(
      String subject, RegistrySchema schema, boolean normalize, boolean deleted, boolean serialized)
      implements RegistryQuery {}

  /**
   * Returns a {@code Verdict}.
   *
   * @param version the only version to compare with; if absent, those that a registration checks
   */
  @Id(9)
  record TestSchema(
      String subject, Optional<Integer> version, RegistrySchema schema, boolean normalize)
      implements RegistryQuery {}

  /** Returns a {@code Config}; the global one if the subject is absent. */
  @Id(10)
  record GetConfig(Optional<String> subject, boolean defaultToGlobal) implements RegistryQuery {}

  /** Returns a {@code Mode}; the global one if the subject is absent. */
  @Id(11)
  record GetMode(Optional<String> subject, boolean defaultToGlobal) implements RegistryQuery {}
}
