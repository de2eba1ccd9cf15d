package io.dure.console.login;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/** What one visitor of the console may do, by the access lists that are in force now. */
public interface Rights {
  /** Everything is allowed: where there are no access lists. */
  Rights ALL =
      new Rights() {
        @Override
        public boolean allows(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean shows(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean showsOnAny(AclOperation operation, ResourceType type) {
          return true;
        }
      };

  /** This node has not caught up with the metadata since its start, and cannot decide. */
  final class Unknown extends RuntimeException {
    public Unknown() {
      super(
          "this broker does not know the access lists yet, as it has not reached a majority since"
              + " its start; try again in a moment, or ask another broker");
    }
  }

  /**
   * Whether the operation is allowed. A denial is logged, as one of a Kafka client is.
   *
   * @throws Unknown if that is not known yet
   */
  boolean allows(AclOperation operation, ResourceType type, String name);

  /** Like {@link #allows}, without a line in the log: for what a page leaves out. */
  boolean shows(AclOperation operation, ResourceType type, String name);

  /** Whether the operation is allowed on at least one resource of the type, existing or not. */
  boolean showsOnAny(AclOperation operation, ResourceType type);
}
