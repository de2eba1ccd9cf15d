package io.dure.console.records;

import io.dure.console.http.Query;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Messages;
import io.dure.rpc.ConsoleRequest.OneRecord;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.PartitionPage.Range;
import io.dure.text.RecordFilter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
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
  private static final Pattern WHITE_SPACE = Pattern.compile("\\s+");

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
            .map(at -> Arrays.stream(at.split(",", -1)).map(RecordParameters::part).toList())
            .orElse(defaultParts));
  }

  /** Parses the additional conditions of a request for a page of records. */
  public static Conditions conditions(Query query, Records page) {
    List<String> words =
        searchText(query, "words").stream()
            .flatMap(WHITE_SPACE::splitAsStream)
            .filter(word -> !word.isEmpty())
            .distinct()
            .toList();
    if (words.size() > RecordFilter.MAX_CONDITIONS) {
      throw new Query.InvalidQueryException(
          "a search can have at most " + RecordFilter.MAX_CONDITIONS + " words");
    }
    Optional<Long> untilMs =
        query.value("until").map(_ -> query.number("until", 0, 0, Long.MAX_VALUE));
    if (untilMs.isPresent()
        && page.from() instanceof From.Time(long sinceMs)
        && untilMs.get() <= sinceMs) {
      throw new Query.InvalidQueryException("the end time must be after the start time");
    }
    var conditions =
        new Conditions(
            words,
            searchText(query, "key"),
            searchText(query, "header").stream().toList(),
            searchText(query, "field").stream().toList(),
            untilMs);
    try {
      var _ = new RecordMatcher(page, conditions);
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
    return conditions;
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

  public static OneRecord oneRecord(Query query, TopicPartition partition) {
    return new OneRecord(
        partition,
        query.number("offset", 0, 0, Long.MAX_VALUE - 1),
        (int) query.number("skip", 0, 0, Integer.MAX_VALUE));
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

  private static String text(Part part) {
    if (part.left().isEmpty()) {
      return String.valueOf(part.partition());
    }
    Range left = part.left().get();
    String to = left.to() == Part.OPEN ? "" : String.valueOf(left.to());
    return part.partition() + ":" + left.from() + ":" + to + ":" + part.reachedMs();
  }
}
