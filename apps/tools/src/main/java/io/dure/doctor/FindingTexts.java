package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The messages for findings in one language. Each has a description of the problem and a remedy.
 *
 * <p>{@code {name}} is replaced with the finding's fact of that name. {@code
 * {name:singular|plural}} is replaced with the form that agrees with that fact.
 */
public enum FindingTexts {
  ENGLISH,
  KOREAN;

  private static final Pattern AGREEMENT = Pattern.compile("\\{(\\w+):([^|}]*)\\|([^}]*)}");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

  /** The facts that list broker IDs. All other facts that select a form are counts. */
  private static final Set<String> LISTS = Set.of("brokers", "voters");

  public String description(Finding finding) {
    String description = text(finding.code()).description();
    // A broker omits this fact if it could not measure its topics, or is of an earlier release.
    if (finding.facts().containsKey("largest")) {
      description += this == KOREAN ? " 가장 큰 토픽: {largest}." : " Largest topics: {largest}.";
    }
    return fill(description, finding.facts());
  }

  public String remedy(Finding finding) {
    return fill(text(finding.code()).remedy(), finding.facts());
  }

  /** Returns the message that is shown when there are no findings. */
  public String noFindings() {
    return this == KOREAN ? "문제가 없습니다." : "No problems found.";
  }

  /** Returns the label for a severity, padded to a fixed width. */
  public String urgency(Finding.Severity severity) {
    return switch (severity) {
      case HIGH -> this == KOREAN ? "심각" : "critical";
      case MEDIUM -> this == KOREAN ? "경고" : "warning ";
      case LOW -> this == KOREAN ? "정보" : "info    ";
    };
  }

  static String fill(String template, Map<String, String> facts) {
    String text = AGREEMENT.matcher(template).replaceAll(match -> form(match, facts));
    // One pass, because a name that a client chose may look like a placeholder.
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(it -> Matcher.quoteReplacement(facts.getOrDefault(it.group(1), it.group())));
  }

  private static String form(MatchResult match, Map<String, String> facts) {
    String value = facts.getOrDefault(match.group(1), "");
    boolean isSingular = LISTS.contains(match.group(1)) ? value.matches("\\d+") : value.equals("1");
    return match.group(isSingular ? 2 : 3);
  }

  private FindingText text(Code code) {
    return switch (this) {
      case ENGLISH -> EnglishFindings.of(code);
      case KOREAN -> KoreanFindings.of(code);
    };
  }
}
