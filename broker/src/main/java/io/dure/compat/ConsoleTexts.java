package io.dure.compat;

import io.dure.base.JsonWriter;
import io.dure.console.access.AclCommands;
import io.dure.console.api.DenialApi;
import io.dure.rpc.ConsoleRequest.Backlog;
import io.dure.rpc.ConsoleRequest.Backlogs;
import io.dure.rpc.ConsoleRequest.Denials;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.Denial;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Range;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes and decodes the responses to {@link ConsoleQueries} in the format of release e4e672d3.
 */
final class ConsoleTexts {
  private static final Pattern ACL =
      Pattern.compile("(\\w+) (\\w+) (\\w+) (.*?), (\\w+:.*), host (.*)", Pattern.DOTALL);

  private ConsoleTexts() {}

  /** Parses the text. Returns empty if it is not in the format that {@code reader} expects. */
  static <S, T> Optional<T> parse(S text, Function<S, T> reader) {
    try {
      return Optional.of(reader.apply(text));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  static TopicPartition partition(String[] words) {
    return new TopicPartition(words[0], Integer.parseInt(words[1]));
  }

  static String write(Records.Response response) {
    var lines = new StringBuilder();
    for (PartitionPage part : response.parts()) {
      lines.append(
          "part %s %s %s %s %s %s %s %s\n"
              .formatted(
                  part.partition(),
                  part.ends().start(),
                  part.ends().end(),
                  part.size(),
                  part.left().from(),
                  part.left().to(),
                  part.reachedMs(),
                  part.whole()));
      for (Found each : part.found()) {
        lines.append("found %s %s %s\n".formatted(each.offset(), each.timestampMs(), each.json()));
      }
    }
    return lines.toString();
  }

  static Records.Response readRecords(String lines) {
    List<PartitionPage> parts = new ArrayList<>();
    List<Found> found = new ArrayList<>();
    // Parse backwards, so that a part's records are collected before its header line is reached.
    for (String line : lines.lines().toList().reversed()) {
      String[] words = line.split(" ", 4);
      if (words[0].equals("found")) {
        found.addFirst(new Found(Long.parseLong(words[1]), Long.parseLong(words[2]), words[3]));
      } else {
        parts.addFirst(part(line.split(" ", -1), found));
        found.clear();
      }
    }
    return new Records.Response(parts);
  }

  private static PartitionPage part(String[] words, List<Found> found) {
    return new PartitionPage(
        Integer.parseInt(words[1]),
        new Ends(Long.parseLong(words[2]), Long.parseLong(words[3])),
        Long.parseLong(words[4]),
        new Range(Long.parseLong(words[5]), Long.parseLong(words[6])),
        Long.parseLong(words[7]),
        Boolean.parseBoolean(words[8]),
        found);
  }

  static String write(Backlogs.Response response) {
    return lines(response.backlogs(), backlog -> backlog.end() + " " + backlog.oldestMs());
  }

  static Backlogs.Response readBacklogs(String lines) {
    return new Backlogs.Response(
        byPartition(
            lines, words -> new Backlog(Long.parseLong(words[2]), Long.parseLong(words[3]))));
  }

  static String write(Sizes.Response response) {
    return lines(response.bytes(), String::valueOf);
  }

  static Sizes.Response readSizes(String lines) {
    return new Sizes.Response(byPartition(lines, words -> Long.valueOf(words[2])));
  }

  private static <T> String lines(Map<TopicPartition, T> values, Function<T, String> text) {
    var lines = new StringBuilder();
    values.forEach((key, value) ->
        lines.append("%s %s %s\n".formatted(key.topic(), key.partition(), text.apply(value))));
    return lines.toString();
  }

  private static <T> Map<TopicPartition, T> byPartition(String lines, Function<String[], T> value) {
    Map<TopicPartition, T> values = new LinkedHashMap<>();
    lines
        .lines()
        .map(line -> line.split(" ", -1))
        .forEach(words -> values.put(partition(words), value.apply(words)));
    return values;
  }

  /**
   * Encodes the denials. Release e4e672d3 displays this text unchanged, so each denial includes a
   * command.
   */
  static String write(Denials.Response response) {
    var json = new JsonWriter().beginArray();
    for (Denial denial : response.denials()) {
      Optional<String> command =
          denial.rule().map(AclCommands::removing).orElseGet(() -> AclCommands.allowing(denial));
      DenialApi.begin(json, denial, command).end();
    }
    return json.endArray().toString();
  }

  static Denials.Response readDenials(String json) {
    return new Denials.Response(JsonRows.parse(json).stream().map(ConsoleTexts::denial).toList());
  }

  private static Denial denial(Map<String, String> row) {
    return new Denial(
        row.getOrDefault("principal", ""),
        row.getOrDefault("host", ""),
        AclOperation.valueOf(row.getOrDefault("operation", "")),
        ResourceType.valueOf(row.getOrDefault("type", "")),
        row.getOrDefault("name", ""),
        Optional.ofNullable(row.get("rule")).filter(text -> !text.isEmpty()).map(ConsoleTexts::acl),
        Long.parseLong(row.getOrDefault("times", "")),
        Long.parseLong(row.getOrDefault("first", "")),
        Long.parseLong(row.getOrDefault("last", "")));
  }

  /**
   * Returns an ACL whose {@link AclCommands#text} equals the given text. The text is ambiguous for
   * some names, so the console uses the result only to look up the stored ACL.
   */
  private static Acl acl(String text) {
    Matcher fields = ACL.matcher(text);
    if (!fields.matches()) {
      throw new IllegalArgumentException("invalid ACL: " + text);
    }
    var type = ResourceType.valueOf(fields.group(3));
    String name = fields.group(4);
    return new Acl(
        name.length() > 1 && name.endsWith("*")
            ? ResourcePattern.prefixed(type, name.substring(0, name.length() - 1))
            : ResourcePattern.literal(type, name),
        fields.group(5),
        fields.group(6),
        AclOperation.valueOf(fields.group(2)),
        PermissionType.valueOf(fields.group(1)));
  }
}
