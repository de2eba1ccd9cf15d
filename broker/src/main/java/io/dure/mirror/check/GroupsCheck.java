package io.dure.mirror.check;

import io.dure.mirror.source.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks that the groups of the source and their offsets can be read. */
final class GroupsCheck {
  private static final int MAX_SAMPLED = 2_000;
  private static final String REMEDY = "Correct the cause, or select other groups with --groups.";

  private final Inspection inspection;
  private final List<String> withOffsets = new ArrayList<>();
  private int count;

  GroupsCheck(Inspection inspection) {
    this.inspection = inspection;
  }

  /** Returns the number of groups that the source lists. */
  int count() {
    return count;
  }

  /** Returns the sampled groups that have offsets for the selected topics. */
  List<String> withOffsets() {
    return withOffsets;
  }

  void run(Runnable done) {
    inspection
        .source()
        .groups(
            inspection.metadata(),
            result ->
                result.handle(
                    groups -> check(groups, done),
                    reason -> {
                      inspection
                          .findings()
                          .block(
                              "The groups cannot be listed: " + reason + ".",
                              "Correct the cause, and run the check again.");
                      done.run();
                    }));
  }

  private void check(List<Source.Group> groups, Runnable done) {
    count = groups.size();
    Findings findings = inspection.findings();
    var copied = new ArrayList<String>();
    for (Source.Group group : groups) {
      if (!inspection.selection().copiesGroup(group.id())) {
        continue;
      }
      if (group.type().equals("share")) {
        findings.note(
            "The positions of share groups are not copied.",
            "Let them process all records on the source, and set their start offsets in this cluster before their members move.",
            group.id());
      } else {
        copied.add(group.id());
      }
    }
    if (copied.size() > MAX_SAMPLED) {
      findings.note(
          "The offsets were checked for %d of %d groups.".formatted(MAX_SAMPLED, copied.size()),
          "To check the others, select fewer groups with --groups.");
    }
    Set<String> topics = Set.copyOf(inspection.names());
    inspection
        .source()
        .groupOffsets(
            copied.subList(0, Math.min(copied.size(), MAX_SAMPLED)),
            results -> {
              results.forEach((group, result) ->
                  result.handle(
                      offsets -> {
                        if (offsets.committed().keySet().stream()
                            .anyMatch(it -> topics.contains(it.topic()))) {
                          withOffsets.add(group);
                        }
                      },
                      reason ->
                          findings.block(
                              "The offsets of groups cannot be read: " + reason + ".",
                              REMEDY,
                              group)));
              done.run();
            });
  }
}
