package io.dure.broker.security;

import io.dure.security.Acl;
import io.dure.security.Decision;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs denied operations with Kafka's logger name and message format, and retains the most recent
 * denials for display. Thread-safe.
 *
 * <p>A repeated denial is logged once per minute, because clients retry several times per second.
 * At DEBUG level every decision is logged. At TRACE level this includes the decisions made to
 * filter listings.
 */
public final class AccessLog {
  /** The name of the logger, as in Kafka. */
  public static final String LOGGER = "kafka.authorizer.logger";

  private static final Logger LOG = LoggerFactory.getLogger(LOGGER);

  private static final long REPEAT_MS = 60_000;
  private static final int MAX_DENIALS = 500;

  /**
   * Limits logging so that a client that requests thousands of topics does not delay other clients.
   */
  private static final int MAX_LINES_PER_SECOND = 100;

  private final LongSupplier wallMs;
  private final Map<DeniedOperation.Subject, Entry> denials = new ConcurrentHashMap<>();
  private final Map<Long, Integer> linesBySecond = new ConcurrentHashMap<>();

  /**
   * @param loggedMs the time at which the denial was last logged
   * @param shouldLog whether the latest occurrence should be logged
   */
  private record Entry(DeniedOperation denial, long loggedMs, boolean shouldLog) {
    static Entry first(DeniedOperation denial) {
      return new Entry(denial, denial.lastMs(), true);
    }

    Entry again(Decision decision, long nowMs) {
      boolean isDue = Math.abs(nowMs - loggedMs) >= REPEAT_MS;
      return new Entry(denial.again(decision, nowMs), isDue ? nowMs : loggedMs, isDue);
    }

    long lastMs() {
      return denial.lastMs();
    }
  }

  /**
   * @param wallMs supplies the time in milliseconds since the epoch
   */
  public AccessLog(LongSupplier wallMs) {
    this.wallMs = wallMs;
  }

  /** Returns the recent denials, most recent first. */
  public List<DeniedOperation> denials() {
    return denials.values().stream()
        .map(Entry::denial)
        .sorted(Comparator.comparingLong(DeniedOperation::lastMs).reversed())
        .toList();
  }

  /** Logs the decision on an operation that a client requested explicitly. */
  void logDecision(String api, DeniedOperation.Subject subject, Decision decision) {
    if (decision.allowed()) {
      if (LOG.isDebugEnabled()) {
        LOG.debug("{}", line(api, subject, decision));
      }
    } else if (recordDenial(subject, decision)) {
      LOG.info("{}", line(api, subject, decision));
    } else if (LOG.isDebugEnabled()) {
      LOG.debug("{}", line(api, subject, decision));
    }
  }

  /**
   * Logs the decision on whether to include a resource in a listing, where the client did not
   * request it by name.
   */
  void logFiltered(String api, DeniedOperation.Subject subject, Decision decision) {
    if (LOG.isTraceEnabled()) {
      LOG.trace("{}", line(api, subject, decision));
    }
  }

  /** Records a denial and returns true if it should be logged. */
  private boolean recordDenial(DeniedOperation.Subject subject, Decision decision) {
    long nowMs = wallMs.getAsLong();
    if (!denials.containsKey(subject) && denials.size() >= MAX_DENIALS) {
      denials.values().stream()
          .sorted(Comparator.comparingLong(Entry::lastMs))
          .limit(MAX_DENIALS / 2)
          .forEach(oldest -> denials.remove(oldest.denial().subject()));
    }
    return denials
            .merge(
                subject,
                Entry.first(DeniedOperation.first(subject, decision, nowMs)),
                (before, _) -> before.again(decision, nowMs))
            .shouldLog()
        && tryAcquireLine(nowMs / 1_000);
  }

  private boolean tryAcquireLine(long second) {
    int lines = linesBySecond.merge(second, 1, Integer::sum);
    if (lines == 1) {
      linesBySecond.keySet().removeIf(each -> each != second);
    } else if (lines == MAX_LINES_PER_SECOND + 1) {
      LOG.warn("more than {} denials in one second; suppressing the rest", lines - 1);
    }
    return lines <= MAX_LINES_PER_SECOND;
  }

  private static String line(String api, DeniedOperation.Subject subject, Decision decision) {
    // Names are arbitrary client input, so escape control characters that could start a new line.
    return PrintableText.escape(
        "Principal = %s is %s operation = %s from host = %s on resource = %s:LITERAL:%s for request = %s with resourceRefCount = 1 based on rule %s"
            .formatted(
                subject.principal(),
                decision.allowed() ? "Allowed" : "Denied",
                subject.operation(),
                subject.host(),
                typeName(subject.type()),
                subject.name(),
                api,
                rule(decision)));
  }

  private static String typeName(ResourceType type) {
    return switch (type) {
      case TOPIC -> "Topic";
      case GROUP -> "Group";
      case CLUSTER -> "Cluster";
      case TRANSACTIONAL_ID -> "TransactionalId";
      case DELEGATION_TOKEN -> "DelegationToken";
      case USER -> "User";
    };
  }

  private static String rule(Decision decision) {
    return switch (decision) {
      case Decision.SuperUser _ -> "SuperUser";
      case Decision.ByDefault byDefault -> byDefault.allowed() ? "DefaultAllow" : "DefaultDeny";
      case Decision.ByAcl(Acl acl) ->
          "MatchingAcl(acl=StandardAcl[resourceType=%s, resourceName=%s, patternType=%s, principal=%s, host=%s, operation=%s, permissionType=%s])"
              .formatted(
                  acl.resource().type(),
                  acl.resource().name(),
                  acl.resource().patternType(),
                  acl.principal(),
                  acl.host(),
                  acl.operation(),
                  acl.permission());
    };
  }
}
