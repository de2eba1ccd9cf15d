package io.dure.console.records;

import io.dure.base.TopicId;
import io.dure.http.Query;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Messages;
import io.dure.rpc.ConsoleRequest.OneRecord;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.ConsoleRequest.Types;
import io.dure.rpc.PartitionPage.Range;
import io.dure.search.FieldPresence;
import io.dure.search.RecordFilter;
import io.dure.text.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The parameters of an HTTP request for records:
 *
 * <pre>
 *   topic=NAME
 *   from=latest|earliest|offset:N|time:MS   latest: newest first, otherwise oldest first
 *   limit=N                                 the maximum number of records
 *   find=TEXT                               only records with this text in key, value or headers
 *   words=WORD WORD …                       the same for each word
 *   key=KEY                                 only records with exactly this key
 *   header=NAME[=VALUE]                     only records with this header
 *   field=PATH=VALUE                        only records whose JSON value has this field
 *   where=EXPRESSION                        only records for which this CEL expression is true
 *   keyType=TYPE, valueType=TYPE            read keys or values as long, uuid and so on
 *   until=MS                                only records with an earlier timestamp
 *   at=PARTITION[:FROM:TO:REACHED],…        the partitions, optionally with the remaining or newly
 *                                           written range from an earlier response
 * </pre>
 *
 * <p>Parsing throws {@link Query.InvalidQueryException} for an invalid value.
 */
public final class RecordParameters {
  private static final int MAX_RECORDS = 500;
  private static final int MAX_MESSAGES = 200;
  private static final int MAX_FIND = 1_000;

  /** The prefixes of the items of {@code at} that name a field which a record had, or none had. */
  private static final String PRESENT = "y.";

  private static final String ABSENT = "n.";

  private RecordParameters() {}

  /**
   * Parses a request for a page of records.
   *
   * @param defaultParts the partitions to read if the query does not specify any
   */
  public static Records records(Query query, List<Part> defaultParts) {
    String find = searchText(query, "find").orElse("");
    From from = from(query);
    return new Records(
        query.required("topic"),
        from,
        (int) query.number("limit", 50, 1, MAX_RECORDS),
        find,
        query
            .value("at")
            .map(at ->
                Arrays.stream(at.split(",", -1))
                    .filter(item -> !isField(item))
                    .map(RecordParameters::part)
                    .toList())
            .orElse(defaultParts));
  }

  /** Parses the additional conditions of a request for a page of records. */
  public static Conditions conditions(Query query, Records page) {
    Optional<Long> untilMs =
        query.value("until").map(_ -> query.number("until", 0, 0, Long.MAX_VALUE));
    if (untilMs.isPresent()
        && page.from() instanceof From.Time(long sinceMs)
        && untilMs.get() <= sinceMs) {
      throw new Query.InvalidQueryException("the end time must be after the start time");
    }
    var conditions =
        new Conditions(
            RecordFilter.words(searchText(query, "words").orElse("")),
            searchText(query, "key"),
            searchText(query, "header").stream().toList(),
            searchText(query, "field").stream().toList(),
            untilMs,
            searchText(query, "where").filter(where -> !where.isBlank()),
            types(query));
    try {
      var _ = RecordMatcher.of(page, conditions);
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
    return conditions;
  }

  private static Optional<Types> types(Query query) {
    var types = new Types(query.value("keyType"), query.value("valueType"));
    try {
      boolean hasKeyType = types.key().map(DataType::named).isPresent();
      boolean hasValueType = types.value().map(DataType::named).isPresent();
      return hasKeyType || hasValueType ? Optional.of(types) : Optional.empty();
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
  }

  /** Returns what the earlier requests of a search found out about its fields. */
  public static FieldPresence presence(Query query) {
    var presence = new FieldPresence();
    for (String item : query.value("at").orElse("").split(",", -1)) {
      if (isField(item)) {
        presence.note(item.substring(PRESENT.length()), item.startsWith(PRESENT));
      }
    }
    return presence;
  }

  private static boolean isField(String item) {
    return item.startsWith(PRESENT) || item.startsWith(ABSENT);
  }

  private static Optional<String> searchText(Query query, String name) {
    if (query.value(name).orElse("").length() > MAX_FIND) {
      throw new Query.InvalidQueryException(
          "the search text must not be longer than " + MAX_FIND + " characters");
    }
    return query.value(name);
  }

  public static Messages messages(Query query, TopicPartition partition) {
    return new Messages(partition, from(query), (int) query.number("limit", 50, 1, MAX_MESSAGES));
  }

  public static OneRecord oneRecord(Query query, TopicId topic, TopicPartition partition) {
    return new OneRecord(
        partition,
        query.number("offset", 0, 0, Long.MAX_VALUE - 1),
        (int) query.number("skip", 0, 0, Integer.MAX_VALUE),
        types(query),
        UserDecoders.identity(query.user()),
        Optional.of(topic));
  }

  private static From from(Query query) {
    String from = query.value("from").orElse("latest");
    try {
      if (from.equals("earliest")) {
        return new From.Earliest();
      } else if (from.equals("latest")) {
        return new From.Latest();
      } else if (from.startsWith("offset:")) {
        return new From.Offset(Long.parseLong(from.substring(7)));
      } else if (from.startsWith("time:")) {
        return new From.Time(Long.parseLong(from.substring(5)));
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new Query.InvalidQueryException(
        "the parameter from must be earliest, latest, offset:N or time:MILLISECONDS");
  }

  private static Part part(String text) {
    String[] words = text.split(":", -1);
    try {
      int partition = Integer.parseInt(words[0]);
      if (words.length == 1) {
        return Part.all(partition);
      } else if (words.length == 4) {
        long to = words[2].isEmpty() ? Part.OPEN : Long.parseLong(words[2]);
        return new Part(
            partition,
            Optional.of(new Range(Long.parseLong(words[1]), to)),
            Long.parseLong(words[3]));
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new Query.InvalidQueryException(
        "the parameter at must be PARTITION or PARTITION:FROM:TO:REACHED, but is " + text);
  }

  /** Formats parts as a value of {@code at}. */
  public static String at(List<Part> parts) {
    return parts.stream().map(RecordParameters::text).collect(Collectors.joining(","));
  }

  /** Formats the rest of a search, which brokers do not remember, as a value of {@code at}. */
  public static String at(List<Part> parts, FieldPresence presence) {
    var text = new StringBuilder(at(parts));
    if (!parts.isEmpty()) {
      presence
          .toMap()
          .forEach((field, had) -> text.append(',').append(had ? PRESENT : ABSENT).append(field));
    }
    return text.toString();
  }

  private static String text(Part part) {
    if (part.left().isEmpty()) {
      return String.valueOf(part.partition());
    }
    Range left = part.left().get();
    String to = left.to() == Part.OPEN ? "" : String.valueOf(left.to());
    return part.partition() + ":" + left.from() + ":" + to + ":" + part.reachedMs();
  }
}
