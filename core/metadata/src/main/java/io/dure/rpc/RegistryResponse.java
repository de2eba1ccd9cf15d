package io.dure.rpc;

import io.dure.codec.Id;
import java.util.List;
import java.util.Optional;

/** The result of a {@link RegistryRequest}. */
public sealed interface RegistryResponse {
  /**
   * @param code Confluent's error code, whose first three digits are the HTTP status
   */
  @Id(1)
  record Failure(int code, String message) implements RegistryResponse {
    public static final int FORBIDDEN = 40301;
    public static final int NO_SUBJECT = 40401;
    public static final int NO_VERSION = 40402;
    public static final int NO_SCHEMA = 40403;
    public static final int SUBJECT_DELETED = 40404;
    public static final int SUBJECT_NOT_DELETED = 40405;
    public static final int VERSION_DELETED = 40406;
    public static final int VERSION_NOT_DELETED = 40407;
    public static final int NO_CONFIG = 40408;
    public static final int NO_MODE = 40409;
    public static final int INCOMPATIBLE = 40901;
    public static final int INVALID_SCHEMA = 42201;
    public static final int INVALID_VERSION = 42202;
    public static final int INVALID_LEVEL = 42203;
    public static final int INVALID_MODE = 42204;
    public static final int NOT_PERMITTED = 42205;
    public static final int REFERENCED = 42206;
    public static final int ID_DIFFERS = 42207;
    public static final int INVALID_SUBJECT = 42208;
    public static final int TOO_LARGE = 42209;
    public static final int STORE_FAILED = 50001;
    public static final int TIMEOUT = 50002;
    public static final int FORWARDING_FAILED = 50003;
    public static final int NO_LEADER = 50004;

    public int status() {
      return code / 100;
    }
  }

  /**
   * A version of a subject.
   *
   * @param deleted whether the version is soft-deleted
   */
  @Id(2)
  record Entry(
      String subject, int version, int id, String guid, boolean deleted, RegistrySchema schema)
      implements RegistryResponse {
    public Entry with(RegistrySchema other) {
      return new Entry(subject, version, id, guid, deleted, other);
    }
  }

  /**
   * @param isNew false if the subject already had an equal version
   */
  @Id(3)
  record Registered(Entry entry, boolean isNew) implements RegistryResponse {}

  /**
   * A part of a list, of limited size.
   *
   * @param next present if the list may continue, even if this page has no entries
   */
  @Id(4)
  record Page(List<Entry> entries, Optional<SubjectVersion> next) implements RegistryResponse {}

  /** Versions or IDs in ascending order. */
  @Id(5)
  record Numbers(List<Integer> values) implements RegistryResponse {}

  @Id(6)
  record Uses(List<SubjectVersion> versions) implements RegistryResponse {}

  /**
   * @param problems empty if the schema is compatible
   */
  @Id(7)
  record Verdict(List<String> problems) implements RegistryResponse {}

  /**
   * @param compatibility absent only if a subject sets nothing but {@code normalize}
   */
  @Id(8)
  record Config(Optional<String> compatibility, Optional<Boolean> normalize)
      implements RegistryResponse {}

  /** READWRITE, READONLY or IMPORT. */
  @Id(9)
  record Mode(String mode) implements RegistryResponse {}

  record SubjectVersion(String subject, int version) {}
}
