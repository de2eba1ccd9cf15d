package io.dure.contract;

import io.dure.schema.ExactJson;
import io.dure.schema.RegisteredSchema;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import io.dure.schema.SubjectVersions.Version;
import io.dure.schema.budget.WorkBudget;
import io.dure.search.SearchedRecord;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.search.Verdict;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a topic requires of its records. A record is valid if:
 *
 * <ol>
 *   <li>its value has the ID of a version of the subject {@code TOPIC-value}, and decodes
 *       completely with that schema;
 *   <li>the same holds for its key, if the subject {@code TOPIC-key} exists;
 *   <li>the rule is true. If the topic has a rule but no subject, its values need no schema.
 * </ol>
 *
 * <p>A null key is not checked. Neither is a null value, to which the rule does not apply either.
 */
public record TopicContract(String topic, Schemas schemas, Optional<RecordRule> rule) {
  private static final SchemaDecoder.Result PLAIN = new SchemaDecoder.Plain();

  /** The subjects of the topic. */
  public interface Schemas {
    SubjectVersions versions(RecordPart part);

    /** Returns the version that a record names, or empty if the subject does not have it. */
    default Optional<Version> find(RecordPart part, SchemaId id) {
      return versions(part).find(id);
    }

    RegisteredSchema parsed(Version version);
  }

  /** A record that is checked. */
  public record Candidate(
      int partition,
      long timestampMs,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<RecordHeader> headers) {}

  /**
   * Why a record is invalid.
   *
   * @param detail empty, or a text that may quote the record, and is only for its writer and
   *     readers
   */
  public record Violation(String reason, String detail) {
    public Violation(String reason) {
      this(reason, "");
    }

    public String text() {
      return detail.isEmpty() ? reason : reason + " (" + detail + ")";
    }
  }

  /** Returns the steps that checking a batch or a record of this size may take. */
  public static long maxSteps(long bytes) {
    return Math.min(1_000_000 + 20 * bytes, WorkBudget.SCHEMA_STEPS);
  }

  /** Checks only that a key or value has the ID of one of the subject's versions. */
  public Optional<Violation> checkId(RecordPart part, Optional<SchemaId> id) {
    if (id.isPresent() && schemas.find(part, id.get()).isPresent()) {
      return Optional.empty();
    }
    String subject = SubjectVersions.subjectOf(topic, part);
    if (!schemas.versions(part).exists()) {
      return violation("the registry has no subject " + subject);
    }
    return violation(
        id.filter(SchemaId::isConfluent).isEmpty()
            ? "the " + part.label + " has no schema ID"
            : "the %s has the schema %s, which is not a version of %s"
                .formatted(part.label, id.orElseThrow().text(), subject));
  }

  /** Checks a record within the current {@link WorkBudget}. */
  public Optional<Violation> check(Candidate record) {
    HeaderLookup headers = SearchedRecord.lookup(record.headers());
    return check(RecordPart.KEY, record.key(), headers)
        .or(() -> check(RecordPart.VALUE, record.value(), headers))
        .or(() -> rule.filter(_ -> record.value() != null).flatMap(it -> apply(it, record)));
  }

  private Optional<Violation> check(RecordPart part, byte @Nullable [] data, HeaderLookup headers) {
    if (data == null) {
      return Optional.empty();
    }
    Optional<SchemaId> id = idOf(part, data, headers);
    Optional<Version> version = id.flatMap(it -> schemas.find(part, it));
    if (version.isPresent()) {
      return schemas
          .parsed(version.get())
          .problem(part, data, id.orElseThrow(), headers)
          .map(it ->
              new Violation(
                  "the %s does not match schema %d: %s"
                      .formatted(part.label, version.get().id(), it)));
    }
    if (schemas.versions(part).exists() || (part == RecordPart.VALUE && rule.isEmpty())) {
      return checkId(part, id);
    }
    // A rule reads only the fields that it needs, and would miss an error elsewhere.
    return rule.filter(it -> it.uses(part.label) && startsLikeJson(data))
        .flatMap(_ -> ExactJson.problem(data))
        .map(it -> new Violation("the " + part.label + " is invalid: " + it));
  }

  /** A key without a subject is often a binary number, which resembles an ID. */
  private Optional<SchemaId> idOf(RecordPart part, byte[] data, HeaderLookup headers) {
    return part == RecordPart.VALUE || schemas.versions(part).exists()
        ? SchemaId.of(part, data, headers)
        : Optional.empty();
  }

  private static boolean startsLikeJson(byte[] data) {
    for (byte next : data) {
      if (next > ' ') {
        return next == '{' || next == '[';
      }
    }
    return false;
  }

  private Optional<Violation> apply(RecordRule applied, Candidate record) {
    SchemaDecoder decoder =
        (part, data, headers, _) ->
            data != null && applied.uses(part.label) ? decode(part, data, headers) : PLAIN;
    SearchedRecord decoded =
        new SearchedRecord.Decoding(decoder, Optional.empty(), Optional.empty())
            .decode(
                record.partition(),
                -1,
                record.timestampMs(),
                record.key(),
                record.value(),
                record.headers());
    return switch (applied.condition().examine(decoded)) {
      case Verdict.Decided.MATCH -> Optional.empty();
      case Verdict.Decided.NO_MATCH ->
          violation("the record violates the rule of " + topic + ": " + applied.text());
      case Verdict.Unexamined(Verdict.Reason reason, String detail) ->
          Optional.of(
              new Violation(
                  "the rule of %s cannot be evaluated, because %s: %s"
                      .formatted(topic, cause(reason), applied.text()),
                  detail));
    };
  }

  private static String cause(Verdict.Reason reason) {
    return switch (reason) {
      case NOT_COMPARABLE -> "a field has another type, or is null";
      case TOO_COSTLY -> "it needs too many steps";
      case NO_REGISTRY, UNDECODABLE, BINARY, WRONG_TYPE, NOT_JSON -> reason.cause;
    };
  }

  private SchemaDecoder.Result decode(RecordPart part, byte[] data, HeaderLookup headers) {
    return idOf(part, data, headers)
        .flatMap(id ->
            schemas.find(part, id).map(it -> schemas.parsed(it).decode(part, data, id, headers)))
        .orElse(PLAIN);
  }

  private static Optional<Violation> violation(String reason) {
    return Optional.of(new Violation(reason));
  }
}
