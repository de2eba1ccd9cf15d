package io.dure.cli.mirror;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.text.ProgramName;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The cluster and the mirror to which a command applies. */
final class MirrorTarget {
  private static final int MAX_NAMES_SHOWN = 10;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "Name of the mirror.")
  String name = "";

  /** Connects to the cluster for a change. */
  AdminCalls connect() {
    AdminCalls admin = AdminCalls.to(cluster);
    cluster.connection().requireMajority();
    return admin;
  }

  /** Returns a command for the same mirror and cluster, for a hint. */
  String command(String verb) {
    return "%s mirror %s %s%s"
        .formatted(ProgramName.DURE, verb, cluster.selectionOptions(), CommandWords.last(name));
  }

  /** Returns the stream for explanations and progress, which must not mix with JSON. */
  TerminalOutput messages() {
    return cluster.json() ? TerminalOutput.standardError() : TerminalOutput.standard();
  }

  void print(MirrorAdminRequest.Changed changed, String text) {
    cluster.format().print(object("name", name, "topics", changed.topics()), text);
  }

  /** Returns a phrase such as {@code 2 topics (orders, payments)}, with the first few names. */
  static String list(String noun, List<String> names) {
    if (names.size() <= 1) {
      return names.isEmpty() ? "no " + noun + "s" : noun + " " + names.getFirst();
    }
    String shown = names.stream().limit(MAX_NAMES_SHOWN).collect(Collectors.joining(", "));
    int more = names.size() - MAX_NAMES_SHOWN;
    return "%s (%s%s)"
        .formatted(
            Plural.count(names.size(), noun), shown, more > 0 ? " and " + more + " more" : "");
  }
}
