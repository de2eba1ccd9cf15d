package io.dure.model;

import java.util.Map;
import java.util.Optional;

/**
 * What a restore takes from its point.
 *
 * @param topic the only topic to restore, without groups or other metadata; empty for the cluster
 * @param newName the name of that topic in this cluster, if it is to differ
 * @param settings topic settings that replace those in the point
 * @param withoutUsers whether the users are omitted, so that no secret is needed
 */
public record RestoreOptions(
    Optional<String> topic,
    Optional<String> newName,
    Map<String, String> settings,
    boolean withoutUsers) {
  public static final RestoreOptions CLUSTER =
      new RestoreOptions(Optional.empty(), Optional.empty(), Map.of(), false);
}
