package io.dure.compat;

import io.dure.base.QuotaWait;
import io.dure.rpc.NodeStatus;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes and decodes a {@link NodeStatus} in the format of release e4e672d3's console query
 * {@value #VITALS}.
 */
final class StatusText {
  static final String VITALS = "vitals?";

  private static final List<String> QUOTA_TARGETS = List.of("user", "client-id", "ip");

  private StatusText() {}

  static String writeVitals(NodeStatus status) {
    NodeStatus.Disk disk = status.disk().orElseThrow();
    return String.format(
            Locale.ROOT,
            "wallMs=%d\ndiskTotal=%d\ndiskUsable=%d\ndiskLow=%b\nfailed=%s\nflushP99Ms=%.1f\nunheard=%s\nwaits=%s\nopen=%b\ndata=%s\n",
            status.wallMs().orElseThrow(),
            disk.totalBytes(),
            disk.usableBytes(),
            disk.low(),
            String.join(",", status.failedReplicas()),
            status.flushP99Ms().orElse(-1.0),
            status.unheard().entrySet().stream()
                .map(each -> each.getKey() + ":" + each.getValue())
                .collect(Collectors.joining(",")),
            status.waits().stream().map(StatusText::writeWait).collect(Collectors.joining(" ")),
            status.isOpenToAll(),
            disk.path())
        + status.certificateLeftMs().map(ms -> "certificateLeftMs=" + ms + "\n").orElse("");
  }

  static NodeStatus readVitals(String text) {
    Map<String, String> values = pairs(text.lines(), '=');
    Map<Integer, Long> unheard = new LinkedHashMap<>();
    pairs(items(values, "unheard", ","), ':')
        .forEach((node, ms) ->
            number(node).ifPresent(id -> unheard.put(id.intValue(), integer(ms).orElse(0L))));
    return new NodeStatus(
        unheard,
        items(values, "waits", " ").flatMap(wait -> readWait(wait).stream()).toList(),
        Boolean.parseBoolean(values.get("open")) ? List.of("an unreported address") : List.of(),
        List.of(),
        integer(values.getOrDefault("wallMs", "")),
        integer(values.getOrDefault("diskTotal", ""))
            .map(total ->
                new NodeStatus.Disk(
                    values.getOrDefault("data", ""),
                    total,
                    integer(values.getOrDefault("diskUsable", "")).orElse(0L),
                    Boolean.parseBoolean(values.get("diskLow")))),
        items(values, "failed", ",").toList(),
        number(values.getOrDefault("flushP99Ms", "")).filter(ms -> ms >= 0),
        integer(values.getOrDefault("certificateLeftMs", "")));
  }

  /** Encodes a quota wait as a single line without spaces. Names are URL-encoded. */
  static String writeWait(QuotaWait wait) {
    var text =
        new StringBuilder(
            "client=%s&quota=%s&limit=%s&waitedMs=%d&overForMs=%d"
                .formatted(
                    URLEncoder.encode(wait.client(), StandardCharsets.UTF_8),
                    wait.quota(),
                    wait.limit(),
                    wait.waitedMs(),
                    wait.overForMs()));
    for (String kind : QUOTA_TARGETS) {
      String name = wait.target().get(kind);
      if (name != null) {
        text.append('&').append(kind).append('=');
        text.append(URLEncoder.encode(name, StandardCharsets.UTF_8));
      }
    }
    return text.toString();
  }

  /** Parses a quota wait. Returns empty if the text is malformed. */
  static Optional<QuotaWait> readWait(String text) {
    try {
      Map<String, String> fields = pairs(Stream.of(text.split("&", -1)), '=');
      fields.replaceAll((_, value) -> URLDecoder.decode(value, StandardCharsets.UTF_8));
      Map<String, String> target = new HashMap<>(fields);
      target.keySet().retainAll(QUOTA_TARGETS);
      return Optional.of(
          new QuotaWait(
              fields.getOrDefault("client", ""),
              fields.getOrDefault("quota", ""),
              Double.parseDouble(fields.getOrDefault("limit", "")),
              target,
              Long.parseLong(fields.getOrDefault("waitedMs", "")),
              Long.parseLong(fields.getOrDefault("overForMs", ""))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Stream<String> items(Map<String, String> values, String name, String separator) {
    return Stream.of(values.getOrDefault(name, "").split(separator, -1))
        .filter(item -> !item.isEmpty());
  }

  private static Map<String, String> pairs(Stream<String> items, char separator) {
    Map<String, String> pairs = new LinkedHashMap<>();
    items.forEach(item -> {
      int at = item.indexOf(separator);
      if (at > 0) {
        pairs.put(item.substring(0, at), item.substring(at + 1));
      }
    });
    return pairs;
  }

  private static Optional<Long> integer(String text) {
    return number(text).map(Double::longValue);
  }

  private static Optional<Double> number(String text) {
    try {
      return Optional.of(Double.parseDouble(text));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }
}
