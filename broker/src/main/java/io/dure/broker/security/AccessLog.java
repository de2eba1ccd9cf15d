package io.dure.broker.security;

import io.dure.base.PrintableText;
import io.dure.security.Acl;
import io.dure.security.Decision;
import io.dure.security.ResourceType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of what clients may not do, with Kafka's logger and wording, and the latest denials for
 * people to look at. Thread-safe.
 *
 * <p>A denial that is repeated is logged once a minute, since clients ask again several times a
 * second. At level DEBUG every decision is logged, at TRACE also those for lists that leave out
 * what a client may not see.
 */
public final class AccessLog {
  /** The name of the logger, as in Kafka. */
  public static final String LOGGER = "kafka.authorizer.logger";

  private static final Logger LOG = LoggerFactory.getLogger(LOGGER);

  private static final long REPEAT_MS = 60_000;
  private static final int MOST_DENIALS = 500;

  /** So that a client which asks for thousands of topics holds up nobody. */
  private static final int MOST_LINES_PER_SECOND = 100;

  private final LongSupplier wallMs;
  private final Map<DeniedOperation.Subject, Entry> denials = new ConcurrentHashMap<>();
  private final Map<Long, Integer> linesBySecond = new ConcurrentHashMap<>();

  /**
   * @param loggedMs when it was last logged
   * @param logs whether the last time is to be logged
   */
  private record Entry(DeniedOperation denial, long loggedMs, boolean logs) {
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
   * @param wallMs milliseconds since 1970
   */
  public AccessLog(LongSupplier wallMs) {
    this.wallMs = wallMs;
  }

  /** The latest denials, the last one first. */
  public List<DeniedOperation> denials() {
    return denials.values().stream()
        .map(Entry::denial)
        .sorted(Comparator.comparingLong(DeniedOperation::lastMs).reversed())
        .toList();
  }

  /** A client has asked for something, and was allowed or denied it. */
  void decided(String api, DeniedOperation.Subject subject, Decision decision) {
    if (decision.allowed()) {
      if (LOG.isDebugEnabled()) {
        LOG.debug("{}", line(api, subject, decision));
      }
    } else if (isDue(subject, decision)) {
      LOG.info("{}", line(api, subject, decision));
    } else if (LOG.isDebugEnabled()) {
      LOG.debug("{}", line(api, subject, decision));
    }
  }

  /** A list has, or has not, something that the client did not ask for by name. */
  void filtered(String api, DeniedOperation.Subject subject, Decision decision) {
    if (LOG.isTraceEnabled()) {
      LOG.trace("{}", line(api, subject, decision));
    }
  }

  /** Counts a denial. Returns whether it is to be logged. */
  private boolean isDue(DeniedOperation.Subject subject, Decision decision) {
    long nowMs = wallMs.getAsLong();
    if (!denials.containsKey(subject) && denials.size() >= MOST_DENIALS) {
      denials.values().stream()
          .sorted(Comparator.comparingLong(Entry::lastMs))
          .limit(MOST_DENIALS / 2)
          .forEach(oldest -> denials.remove(oldest.denial().subject()));
    }
    return denials
            .merge(
                subject,
                Entry.first(DeniedOperation.first(subject, decision, nowMs)),
                (before, _) -> before.again(decision, nowMs))
            .logs()
        && hasRoom(nowMs / 1_000);
  }

  private boolean hasRoom(long second) {
    int lines = linesBySecond.merge(second, 1, Integer::sum);
    if (lines == 1) {
      linesBySecond.keySet().removeIf(each -> each != second);
    } else if (lines == MOST_LINES_PER_SECOND + 1) {
      LOG.warn("more than {} denials within a second: the others are left out", lines - 1);
    }
    return lines <= MOST_LINES_PER_SECOND;
  }

  private static String line(String api, DeniedOperation.Subject subject, Decision decision) {
    // Names are free text of the client: control characters in them must not start another line.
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
