package io.dure.controller.security;

import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.TopicNames;
import io.dure.controller.state.Work;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.TeamPrefixReleased;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamsImage;
import io.dure.security.Acl;
import io.dure.text.PrintableText;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides every {@link TeamChange}. A role and its ACLs change in one batch. */
public final class TeamChanges {
  /** Keeps the records that delete a team within one batch. */
  private static final int MAX_MEMBERS = 500;

  /** Owners are not administrators, so they must not be able to fill the metadata. */
  private static final int MAX_SHARES = 1_000;

  private static final int MAX_PRINCIPAL_CHARS = 500;

  private final ControllerContext context;
  private final TeamsImage teams;

  public TeamChanges(ControllerContext context) {
    this.context = context;
    this.teams = context.image().teams();
  }

  public CommandResult decide(TeamChange change, long wallMs) {
    Optional<String> rejection = rejection(change);
    if (rejection.isPresent()) {
      String message = PrintableText.escape("%.1000s".formatted(rejection.get()));
      return new CommandResult.Rejected(
          CommandResult.Result.rejected(WireError.INVALID_REQUEST, message));
    }
    List<MetadataRecord> records = new ArrayList<>(change.records(context.image()));
    if (FeatureLevel.RELEASE_0_6.isReached(context.image())) {
      releases(change, wallMs).forEach(records::add);
    }
    return new SecurityRecords(context)
        .appendOrReject(records, new CommandResult.TeamDecided(!records.isEmpty()));
  }

  /**
   * Marks the records under a prefix as those of a former team. The next team moves the mark to its
   * own creation, because topics may have been deleted in between.
   */
  private Stream<TeamPrefixReleased> releases(TeamChange change, long wallMs) {
    Optional<Team> existing = teams.team(change.team());
    Stream<String> prefixes = teams.released().stream().map(TeamPrefixReleased::prefix);
    if (change instanceof TeamChange.Delete && existing.isPresent()) {
      return release(existing.get().prefix(), prefixes, wallMs);
    } else if (change instanceof TeamChange.Define it && existing.isEmpty()) {
      String prefix = it.definition().prefix();
      boolean hadTeam =
          teams.hadFormerTeam(prefix)
              || teams.released().stream()
                  .anyMatch(old -> old.prefix().startsWith(prefix) && old.untilMs() > 0);
      return hadTeam ? release(prefix, prefixes, it.adopts() ? 0 : wallMs) : Stream.empty();
    }
    return Stream.empty();
  }

  private static Stream<TeamPrefixReleased> release(
      String prefix, Stream<String> known, long untilMs) {
    return Stream.concat(Stream.of(prefix), known.filter(it -> it.startsWith(prefix)))
        .distinct()
        .map(it -> new TeamPrefixReleased(it, untilMs));
  }

  private Optional<String> rejection(TeamChange change) {
    Optional<Team> team = teams.team(change.team());
    return switch (change) {
      case TeamChange.Define it ->
          it.definition()
              .validationError()
              .or(() -> staleness(it, team))
              .or(() -> teams.conflict(it.definition()))
              .or(() -> it.formerTeamRejection(context.image()));
      case TeamChange.Delete _, TeamChange.RemoveMember _ -> Optional.empty();
      case TeamChange.AddMember it ->
          team.isEmpty()
              ? unknown(it)
              : it.role().level().rejection(context.image()).or(() -> memberRejection(it));
      case TeamChange.Share it -> team.isEmpty() ? unknown(it) : shareRejection(it, team.get());
    };
  }

  private static Optional<String> unknown(TeamChange change) {
    return Optional.of("Team '%s' does not exist.".formatted(change.team()));
  }

  private static Optional<String> staleness(TeamChange.Define change, Optional<Team> current) {
    if (current.equals(change.expected()) || current.equals(Optional.of(change.definition()))) {
      return Optional.empty();
    }
    return Optional.of(
        (change.expected().isEmpty()
                ? "Team '%s' already exists."
                : "Team '%s' was changed in the meantime. Repeat the command.")
            .formatted(change.team()));
  }

  private Optional<String> memberRejection(TeamChange.AddMember change) {
    Optional<TeamMember> member = teams.member(change.principal());
    if (member.isPresent()) {
      return member
          .filter(it -> !it.team().equals(change.team()))
          .map(it ->
              "%s is a member of team '%s', and can belong to only one. Remove it there, or share topics with it."
                  .formatted(it.principal(), it.team()));
    }
    long count = teams.members().stream().filter(it -> it.team().equals(change.team())).count();
    return count >= MAX_MEMBERS
        ? Optional.of("A team can have at most %d members.".formatted(MAX_MEMBERS))
        : principalRejection(change.principal());
  }

  private static Optional<String> principalRejection(String principal) {
    if (principal.equals(Acl.EVERYONE) || principal.equals(Request.ANONYMOUS)) {
      return Optional.of(
          principal + " is not a single authenticated user. An administrator can give it ACLs.");
    }
    return principal.length() <= MAX_PRINCIPAL_CHARS && principal.matches("[A-Za-z]+:.+")
        ? Optional.empty()
        : Optional.of(
            "A principal has the form User:NAME, and up to %d characters."
                .formatted(MAX_PRINCIPAL_CHARS));
  }

  private Optional<String> shareRejection(TeamChange.Share change, Team team) {
    for (Acl acl : change.acls()) {
      if (!team.ownsTopics(acl.resource())
          || TopicNames.validationError(acl.resource().name()).isPresent()) {
        return Optional.of(
            "'%.300s' is not a topic name that starts with '%s'."
                .formatted(acl.resource().name(), String.join("' or '", team.topicPrefixes())));
      } else if (teams.isOfRole(acl)) {
        return Optional.of(
            "%s has this permission through its role in the team.".formatted(acl.principal()));
      } else if (!teams.isShare(acl)) {
        return Optional.of("A topic can be shared only for reading or writing, from any host.");
      }
      Optional<String> invalid = principalRejection(acl.principal());
      if (invalid.isPresent()) {
        return invalid;
      }
    }
    if (change.isRevoked()) {
      return Optional.empty();
    }
    context.backlog().spend(Work.LOOKUP, context.image().acls().size());
    Set<Acl> all = new HashSet<>(change.acls());
    all.addAll(teams.shares(context.image().acls()).getOrDefault(team.name(), List.of()));
    return all.size() > MAX_SHARES
        ? Optional.of(
            "A team can share its topics with at most %d ACLs. Share prefixes instead."
                .formatted(MAX_SHARES))
        : Optional.empty();
  }
}
