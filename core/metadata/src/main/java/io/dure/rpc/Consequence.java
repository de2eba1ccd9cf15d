package io.dure.rpc;

import java.util.Map;

/**
 * One result of a preview.
 *
 * @param change the index of the change in the request
 * @param code a name, because a later release may add codes
 */
public record Consequence(int change, Kind kind, String code, Map<String, String> facts) {
  public enum Kind {
    /** The change would be rejected. */
    OBSTACLE,
    /** The change destroys something, or may do so. */
    LOSS,
    /** The change may be a mistake, but destroys nothing. */
    WARNING,
    NOTE
  }
}
