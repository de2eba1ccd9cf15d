package io.dure.mirror.coordinator;

import java.util.List;

/**
 * A topic, setting, group offset or ACL that could not be copied.
 *
 * @param blocking whether it blocks the promotion in progress, if there is one
 */
record SyncProblem(String message, boolean blocking) {
  static List<String> blockers(List<SyncProblem> problems) {
    return problems.stream().filter(SyncProblem::blocking).map(SyncProblem::message).toList();
  }
}
