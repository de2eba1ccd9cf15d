package io.dure.base;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state of one share of a broker's {@link MemoryBudget}. The counters begin at 0 when the
 * broker starts.
 *
 * @param rejections requests that were rejected because the share was full
 * @param evictions entries or connections that were dropped because the share was full
 */
public record MemoryUse(
    MemoryShare share, long limitBytes, long usedBytes, long rejections, long evictions) {
  private static final Pattern TEXT =
      Pattern.compile("(\\w+):(\\d{1,18}):(\\d{1,18}):(\\d{1,18}):(\\d{1,18})");

  /** The form in which brokers report it. It has no spaces. */
  public String text() {
    return share.label() + ":" + limitBytes + ":" + usedBytes + ":" + rejections + ":" + evictions;
  }

  /** Parses the results of {@link #text}; skips shares and forms of other releases. */
  public static List<MemoryUse> parseAll(List<String> texts) {
    return texts.stream().flatMap(text -> parse(text).stream()).toList();
  }

  private static Optional<MemoryUse> parse(String text) {
    Matcher fields = TEXT.matcher(text);
    if (!fields.matches()) {
      return Optional.empty();
    }
    return Arrays.stream(MemoryShare.values())
        .filter(share -> share.label().equals(fields.group(1)))
        .findFirst()
        .map(share ->
            new MemoryUse(
                share,
                Long.parseLong(fields.group(2)),
                Long.parseLong(fields.group(3)),
                Long.parseLong(fields.group(4)),
                Long.parseLong(fields.group(5))));
  }
}
