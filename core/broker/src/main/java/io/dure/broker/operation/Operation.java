package io.dure.broker.operation;

/**
 * The facts that {@link Operations} declares about a Kafka API or an admin request.
 *
 * @param name the name of the API, or the simple name of the admin request's class
 */
public record Operation(String name, Permission permission, Effect effect) {
  /** What an operation may change. */
  public enum Effect {
    /** Nothing. */
    READ,
    /**
     * Records, memberships and transactions, which applications change too often for the audit log.
     * The only changes of the metadata are new internal topics and producer IDs.
     */
    TRAFFIC,
    /** Anything else. Each change is recorded in the audit log. */
    CHANGE
  }
}
