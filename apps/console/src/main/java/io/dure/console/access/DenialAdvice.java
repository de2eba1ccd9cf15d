package io.dure.console.access;

import io.dure.admin.Grant.Use;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.Denial;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Suggests the commands that grant a denied client the permissions it needs.
 *
 * <p>A client is denied at its first request, which needs fewer permissions than its actual job:
 * DESCRIBE to find a topic or a coordinator, IDEMPOTENT_WRITE to get a producer ID. The job is
 * therefore inferred from the client's other denials, and then from its permissions. This is a
 * heuristic, so every matching job is offered, the most likely first. An instance serves a single
 * request.
 */
public final class DenialAdvice {
  /**
   * Denials of the same principal and address that are further apart than this are considered
   * unrelated.
   */
  private static final long RELATED_MS = 10_000;

  private static final int MAX_TOPICS = 3;

  /** The purpose of a command. */
  public enum Purpose {
    CONSUME,
    PRODUCE,
    /** Produce to an unknown topic. The command contains a placeholder. */
    PRODUCE_TO_UNKNOWN,
    /** Allow only the denied operation. */
    EXACT,
    REMOVE_RULE
  }

  /**
   * @param acl the ACL that the command adds or removes; empty if the command has a placeholder
   */
  public record Suggestion(Purpose purpose, String command, Optional<Acl> acl) {}

  private record Client(String principal, String host) {
    static Client of(Denial denial) {
      return new Client(denial.principal(), denial.host());
    }
  }

  private final Map<Client, List<Denial>> byClient;
  private final ClusterImage image;
  private final UserPermissions user;

  private final Map<String, Acl> denyRules = new HashMap<>();
  private final Map<Denial, Purpose> jobs = new HashMap<>();

  /**
   * @param denials the denials of all brokers, because a client sends requests to several brokers
   * @param image an image with only the topics that the user may describe
   */
  public DenialAdvice(List<Denial> denials, ClusterImage image, UserPermissions user) {
    this.byClient = denials.stream().collect(Collectors.groupingBy(Client::of));
    this.image = image;
    this.user = user;

    image
        .acls()
        .forEach(acl -> {
          if (acl.permission() == PermissionType.DENY) {
            denyRules.put(AclCommands.text(acl), acl);
          }
        });
  }

  /** Returns the suggestions for a denial, or an empty list if the name cannot be typed safely. */
  public List<Suggestion> suggestions(Denial denial) {
    if (denial.rule().isPresent()) {
      return denial
          .rule()
          .flatMap(rule -> Optional.ofNullable(denyRules.get(AclCommands.text(rule))))
          .stream()
          .flatMap(rule -> suggest(Purpose.REMOVE_RULE, AclCommands.removing(rule), rule))
          .toList();
    }
    if (denial.operation() == AclOperation.IDEMPOTENT_WRITE) {
      return forProducerId(denial);
    }
    Stream<Suggestion> exact =
        suggest(
            Purpose.EXACT,
            AclCommands.allowing(denial),
            AclCommands.allowingAcl(
                denial.principal(), denial.operation(), denial.type(), denial.name()));
    if (denial.operation() != AclOperation.DESCRIBE) {
      return exact.toList();
    }
    return switch (denial.type()) {
      case GROUP -> Stream.concat(grant(denial, Use.GROUP, denial.name()), exact).toList();
      case TRANSACTIONAL_ID ->
          Stream.concat(grant(denial, Use.TRANSACTIONAL_ID, denial.name()), exact).toList();
      case TOPIC -> {
        Purpose job = job(denial);
        yield Stream.of(
                grant(denial, Use.READ, denial.name()),
                grant(denial, Use.WRITE, denial.name()),
                exact)
            .flatMap(each -> each)
            .sorted(Comparator.comparing(each -> each.purpose() != job))
            .toList();
      }
      case CLUSTER, DELEGATION_TOKEN, USER -> exact.toList();
    };
  }

  /**
   * Suggests WRITE on a topic, because WRITE on any topic allows a client to get a producer ID.
   * Prefers topics that the producer was denied, and otherwise topics that it may describe.
   */
  private List<Suggestion> forProducerId(Denial denial) {
    List<String> denied =
        related(denial)
            .filter(each -> each.type() == ResourceType.TOPIC && job(each) == Purpose.PRODUCE)
            .map(Denial::name)
            .distinct()
            .toList();
    List<String> topics = denied.isEmpty() ? describable(denial) : denied;
    List<Suggestion> all = new ArrayList<>();
    if (topics.size() <= MAX_TOPICS) {
      topics.stream()
          .filter(user::showsTopic)
          .flatMap(topic -> grant(denial, Use.WRITE, topic))
          .forEach(all::add);
    }
    if (denied.isEmpty() || all.isEmpty()) {
      AclCommands.granting(denial.principal(), Use.WRITE, "TOPIC")
          .map(command -> new Suggestion(Purpose.PRODUCE_TO_UNKNOWN, command, Optional.empty()))
          .ifPresent(all::add);
    }
    return all;
  }

  /** Returns the topics that the client may describe, up to one more than are suggested. */
  private List<String> describable(Denial denial) {
    UserPermissions permissions = user.of(denial.principal(), denial.host());
    return image.topics().stream()
        .filter(topic -> !topic.internal())
        .map(TopicImage::name)
        .filter(name -> permissions.shows(AclOperation.DESCRIBE, ResourceType.TOPIC, name))
        .limit(MAX_TOPICS + 1)
        .toList();
  }

  /** Infers why the client requested a topic. Returns EXACT if there is no evidence of a job. */
  private Purpose job(Denial denial) {
    return jobs.computeIfAbsent(
        denial,
        _ ->
            evidence(denial)
                .or(() -> related(denial).flatMap(each -> evidence(each).stream()).findFirst())
                .orElseGet(() -> usualJob(denial)));
  }

  private static Optional<Purpose> evidence(Denial denial) {
    AclOperation operation = denial.operation();
    if (operation == AclOperation.WRITE
        || operation == AclOperation.IDEMPOTENT_WRITE
        || denial.type() == ResourceType.TRANSACTIONAL_ID) {
      return Optional.of(Purpose.PRODUCE);
    }
    return operation == AclOperation.READ || denial.type() == ResourceType.GROUP
        ? Optional.of(Purpose.CONSUME)
        : Optional.empty();
  }

  private Purpose usualJob(Denial denial) {
    UserPermissions permissions = user.of(denial.principal(), denial.host());
    boolean produces = permissions.showsOnAny(AclOperation.WRITE, ResourceType.TOPIC);
    boolean consumes =
        permissions.showsOnAny(AclOperation.READ, ResourceType.GROUP)
            || permissions.showsOnAny(AclOperation.READ, ResourceType.TOPIC);
    if (produces == consumes) {
      return Purpose.EXACT;
    }
    return produces ? Purpose.PRODUCE : Purpose.CONSUME;
  }

  /** Returns the denials of the same client at about the same time, the nearest first. */
  private Stream<Denial> related(Denial denial) {
    return byClient.getOrDefault(Client.of(denial), List.of()).stream()
        .filter(each -> distanceMs(each, denial) <= RELATED_MS)
        .sorted(Comparator.comparingLong(each -> distanceMs(each, denial)));
  }

  /**
   * Returns the time between two denials. First occurrences count too, because a client may retry
   * only one of the requests.
   */
  private static long distanceMs(Denial one, Denial other) {
    return Math.min(
        Math.abs(one.lastMs() - other.lastMs()), Math.abs(one.firstMs() - other.firstMs()));
  }

  private static Stream<Suggestion> grant(Denial denial, Use grant, String name) {
    Purpose purpose =
        switch (grant) {
          case READ, GROUP -> Purpose.CONSUME;
          case WRITE, TRANSACTIONAL_ID -> Purpose.PRODUCE;
        };
    return suggest(
        purpose,
        AclCommands.granting(denial.principal(), grant, name),
        AclCommands.allowingAcl(denial.principal(), grant.operation, grant.type, name));
  }

  private static Stream<Suggestion> suggest(Purpose purpose, Optional<String> command, Acl acl) {
    return command.map(text -> new Suggestion(purpose, text, Optional.of(acl))).stream();
  }
}
