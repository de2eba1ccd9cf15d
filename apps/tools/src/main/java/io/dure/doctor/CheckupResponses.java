package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.rpc.AdminRequest.RunCheckup;
import io.dure.text.PrintableText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts findings to and from the response to {@link RunCheckup}. */
public final class CheckupResponses {
  /** Groups and clients can cause any number of findings with the same code. */
  static final int MAX_PER_CODE = 20;

  /** A fact may contain a name that a client has chosen. */
  static final int MAX_FACT_CHARS = 2_000;

  private CheckupResponses() {}

  /**
   * Returns a response whose size does not depend on that of the cluster.
   *
   * @param findings most urgent first, because the last ones of a code may be omitted
   */
  public static RunCheckup.Response of(List<Finding> findings, int brokers, int partitions) {
    Map<Code, Integer> counts = new EnumMap<>(Code.class);
    List<RunCheckup.Finding> listed = new ArrayList<>();
    for (Finding finding : findings) {
      if (counts.merge(finding.code(), 1, Integer::sum) <= MAX_PER_CODE) {
        listed.add(encode(finding));
      }
    }
    int omitted = findings.size() - listed.size();
    if (omitted > 0) {
      listed.add(
          encode(
              Finding.of(Code.FINDINGS_OMITTED, Severity.LOW, "count", String.valueOf(omitted))));
    }
    return new RunCheckup.Response(listed, brokers, partitions);
  }

  /** Returns the findings. One that a later release has added keeps its severity. */
  public static List<Finding> findings(RunCheckup.Response response) {
    return response.findings().stream().map(CheckupResponses::decode).toList();
  }

  private static RunCheckup.Finding encode(Finding finding) {
    Map<String, String> facts = new TreeMap<>(finding.facts());
    facts.replaceAll((_, value) -> truncate(value));
    return new RunCheckup.Finding(finding.code().name(), finding.severity().name(), facts);
  }

  private static String truncate(String value) {
    return value.codePointCount(0, value.length()) <= MAX_FACT_CHARS
        ? value
        : value.substring(0, value.offsetByCodePoints(0, MAX_FACT_CHARS)) + "…";
  }

  private static Finding decode(RunCheckup.Finding finding) {
    Severity severity = named(Severity.values(), finding.severity()).orElse(Severity.HIGH);
    return named(Code.values(), finding.code())
        .map(code -> new Finding(code, severity, finding.facts()))
        .orElseGet(() ->
            Finding.of(
                Code.FINDING_UNKNOWN, severity, "code", PrintableText.escape(finding.code())));
  }

  private static <E extends Enum<E>> Optional<E> named(E[] constants, String name) {
    return Stream.of(constants).filter(it -> it.name().equals(name)).findFirst();
  }
}
