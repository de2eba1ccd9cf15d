package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.metadata.team.Team;
import io.dure.security.Acl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.errors.AuthorizationException;

/** Sorts resources into documents: one for each prefix, and optionally one for all others. */
final class Export {
  private static final String OTHERS = "";

  private final Map<String, Map<String, Object>> documents = new LinkedHashMap<>();
  private final Map<String, Map<String, Map<String, Object>>> mappings = new HashMap<>();
  private final Map<String, Map<String, List<Object>>> lists = new HashMap<>();
  private final Map<String, String> members = new HashMap<>();
  private final List<Team> teams = new ArrayList<>();
  private final NavigableSet<String> omitted = new TreeSet<>();
  private final List<String> sections = new ArrayList<>();
  private final NavigableSet<String> hidden = new TreeSet<>();

  void addDocument(String prefix, Map<String, Object> head) {
    documents.putIfAbsent(prefix, head);
  }

  /** Adds a last document, which claims no prefix. */
  void addOthers() {
    documents.put(OTHERS, object());
  }

  List<String> prefixes() {
    return documents.keySet().stream()
        .filter(it -> !it.equals(OTHERS))
        .flatMap(it -> Ownership.withDeadLetters(it).stream())
        .toList();
  }

  private Optional<String> documentOf(String name) {
    return documents.keySet().stream()
        .filter(prefix -> Ownership.withDeadLetters(prefix).stream().anyMatch(name::startsWith))
        .findFirst();
  }

  boolean includes(String name) {
    return documentOf(name).isPresent();
  }

  boolean isTogether(String one, String other) {
    return documentOf(one).equals(documentOf(other));
  }

  /** Returns the name that decides to which document a user belongs. */
  String ownerOfUser(String user) {
    return members.getOrDefault(user, user);
  }

  /** Returns the name that decides to which document an ACL belongs, as {@link Ownership} does. */
  String ownerOfAcl(Acl acl) {
    return AclSection.ownedName(acl)
        .filter(it -> Ownership.isOfTeam(it, teams) || prefixes().stream().anyMatch(it::startsWith))
        .or(() ->
            Optional.of(ownerOfUser(AclSection.user(acl.principal())))
                .filter(it -> !isInDocumentOfTeam(it)))
        .orElse(OTHERS);
  }

  private boolean isInDocumentOfTeam(String name) {
    return documentOf(name).map(documents::get).filter(it -> it.containsKey("team")).isPresent();
  }

  /** Notes a team of the cluster, whether or not it is exported. */
  void addTeam(Team team) {
    teams.add(team);
  }

  void addMember(String user, String prefixOfTeam) {
    members.put(user, prefixOfTeam);
  }

  /**
   * Starts a section. A document with a prefix has it even if it stays empty.
   *
   * @param incomplete the prefixes under which the listing may omit resources. They are written as
   *     ignored, so that applying the export does not remove what it lacks
   */
  void open(String section, Set<String> incomplete) {
    sections.add(section);
    hidden.addAll(incomplete);
  }

  void put(String section, String name, Object value) {
    put(section, name, name, value);
  }

  void put(String section, String owner, String name, Object value) {
    documentOf(owner)
        .ifPresent(it ->
            mappings
                .computeIfAbsent(it, _ -> new HashMap<>())
                .computeIfAbsent(section, _ -> new TreeMap<>())
                .put(name, value));
  }

  void add(String section, String owner, Object item) {
    documentOf(owner)
        .ifPresent(it ->
            lists
                .computeIfAbsent(it, _ -> new HashMap<>())
                .computeIfAbsent(section, _ -> new ArrayList<>())
                .add(item));
  }

  /**
   * An export that lacks a resource would make it a candidate for removal. It therefore ignores the
   * prefix of one that the user may not read, and fails for any other reason.
   */
  void checkFailures(ClusterState.Found<?> resources) {
    resources
        .failures()
        .forEach((name, failure) -> {
          if (failure.getCause() instanceof AuthorizationException) {
            omitted.add(name);
            prefixes().stream().filter(name::startsWith).forEach(hidden::add);
            return;
          }
          throw new CommandException(
              "cannot describe %s: %s"
                  .formatted(
                      name,
                      FailureText.message(
                          Objects.requireNonNullElse(failure.getCause(), failure))));
        });
  }

  NavigableSet<String> omitted() {
    return omitted;
  }

  NavigableSet<String> hidden() {
    return hidden;
  }

  List<Map<String, Object>> documents() {
    var all = new ArrayList<Map<String, Object>>();
    documents.forEach((prefix, head) -> {
      var document = new LinkedHashMap<>(head);
      List<String> ignored =
          Ownership.withDeadLetters(prefix).stream()
              .filter(hidden::contains)
              .map(it -> it + "*")
              .toList();
      if (!ignored.isEmpty()) {
        document.put("ignore", ignored);
      }
      for (String section : sections) {
        boolean isList = section.equals("acls") || section.equals("quotas");
        Object content =
            (isList
                    ? lists.getOrDefault(prefix, Map.of())
                    : mappings.getOrDefault(prefix, Map.of()))
                .get(section);
        if (content != null || !prefix.equals(OTHERS)) {
          document.put(section, Objects.requireNonNullElse(content, isList ? List.of() : Map.of()));
        }
      }
      if (!document.isEmpty() || all.isEmpty()) {
        all.add(document);
      }
    });
    return all;
  }
}
