package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.admin.AclText;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.ProposedChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Collectors;

/** A difference between the files and the cluster, and what resolving it would cause. */
final class Change {
  enum Action {
    CREATE("+"),
    UPDATE("~"),
    REMOVE("-");

    final String sign;

    Action(String sign) {
      this.sign = sign;
    }
  }

  /** A value before and after, as the files write it; empty if it is not set. */
  record Field(String key, Optional<String> from, Optional<String> to) {}

  final Action action;
  final String kind;
  final String name;

  /** The declaration, or for a removal the prefix that covers the resource. */
  final Location at;

  final List<Field> fields = new ArrayList<>();
  final SequencedSet<String> consequences = new LinkedHashSet<>();

  /** The parts of the change that a broker previews. */
  final List<ProposedChange> parts = new ArrayList<>();

  /** The reasons why the change cannot be made. */
  final List<CommandException> obstacles = new ArrayList<>();

  private boolean isLoss;
  boolean isApplied;

  /**
   * Whether the plan also changes the team, so that the controller's present rules do not count.
   */
  boolean hasNewPolicy;

  Change(Action action, String kind, String name, Location at) {
    this.action = action;
    this.kind = kind;
    this.name = name;
    this.at = at;
  }

  /** Returns the keys whose values differ. */
  static List<Field> differences(Map<String, String> from, Map<String, String> to) {
    var keys = new LinkedHashSet<>(to.keySet());
    keys.addAll(from.keySet());
    return keys.stream()
        .map(key ->
            new Field(key, Optional.ofNullable(from.get(key)), Optional.ofNullable(to.get(key))))
        .filter(it -> !it.from().equals(it.to()))
        .toList();
  }

  /** Adds a consequence that requires {@code --allow-loss}. */
  void loses(String consequence) {
    consequences.add(consequence);
    isLoss = true;
  }

  void reject(String reason) {
    obstacles.add(at.error(this + ": " + reason));
  }

  boolean isLoss() {
    return isLoss;
  }

  boolean isRemoval() {
    return action == Action.REMOVE;
  }

  String line() {
    String values =
        fields.stream()
            .map(it ->
                it.key()
                    + " "
                    + (action == Action.UPDATE
                        ? it.from().orElse("(not set)") + " -> " + it.to().orElse("(not set)")
                        : it.to().or(it::from).orElse("")))
            .collect(Collectors.joining(", "));
    return action.sign + " " + this + (values.isEmpty() ? "" : "  " + values);
  }

  Map<String, Object> json() {
    return object(
        "action",
        AclText.word(action),
        "kind",
        kind,
        "name",
        name,
        "file",
        at.file().toString(),
        "line",
        at.line(),
        "fields",
        fields,
        "consequences",
        List.copyOf(consequences),
        "loss",
        isLoss,
        "errors",
        obstacles.stream().map(Throwable::getMessage).toList(),
        "applied",
        isApplied);
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
