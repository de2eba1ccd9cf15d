package io.dure.doctor;

import static io.dure.text.ProgramName.DURE;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.text.PrintableText;
import io.dure.text.QuotaWait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the clients that their quotas delay. */
final class QuotaCheck {
  /** The minimum throttle time within ten minutes that is reported. Clients barely notice less. */
  private static final long MIN_THROTTLE_MS = 1_000;

  /** A throttle time of at least this duration is reported even after the throttling has ended. */
  private static final long LONG_THROTTLE_MS = 30_000;

  /**
   * The time after its last delay for which a client still counts as throttled, because it runs
   * briefly between delays.
   */
  private static final long STILL_THROTTLED_MS = 10_000;

  private QuotaCheck() {}

  static List<Finding> of(Observations observations) {
    List<Finding> findings = new ArrayList<>();
    Map<String, Map<Integer, QuotaWait>> byClient = new TreeMap<>();
    observations
        .waits()
        .forEach((broker, waits) -> {
          for (QuotaWait each : waits) {
            byClient
                .computeIfAbsent(each.client() + " " + each.options(1), _ -> new TreeMap<>())
                .put(broker, each);
          }
        });
    for (Map<Integer, QuotaWait> waits : byClient.values()) {
      long waitedMs = waits.values().stream().mapToLong(QuotaWait::waitedMs).sum();
      boolean waitsNow =
          waits.values().stream().anyMatch(each -> each.overForMs() < STILL_THROTTLED_MS);
      if (waitedMs >= (waitsNow ? MIN_THROTTLE_MS : LONG_THROTTLE_MS)) {
        QuotaWait one = waits.values().iterator().next();
        findings.add(
            Finding.of(
                Code.CLIENT_THROTTLED,
                Severity.LOW,
                "client",
                PrintableText.escape(one.client()),
                "brokers",
                waits.keySet().stream().map(String::valueOf).collect(Collectors.joining(", ")),
                "seconds",
                String.valueOf(Math.round(waitedMs / 1e3)),
                "quota",
                one.options(1),
                "command",
                DURE + " " + one.doublingCommand()));
      }
    }
    return findings;
  }
}
